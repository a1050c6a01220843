name: raftperf ab
description: Compares two builds of a server with raftperf, and writes the result to the job summary.
inputs:
  system:
    description: The system's name, or its description file.
    required: true
  old:
    description: The executable of the baseline.
    required: true
  new:
    description: The executable of the candidate.
    required: true
  margin:
    description: Fails unless the candidate is shown to be within this share, such as 10%. The p99 has a wider margin; see --p99-margin.
    required: true
  options:
    description: More options of raftperf ab. Quotes group words; nothing is expanded.
    default: ""
  raftperf:
    description: The raftperf program.
    default: raftperf
outputs:
  status:
    description: The exit status of raftperf ab.
    value: ${{ steps.compare.outputs.status }}
  results:
    description: The directory with the records.
    value: ${{ steps.compare.outputs.results }}
runs:
  using: composite
  steps:
    - name: Compare the builds
      id: compare
      shell: bash
      env:
        AB_SYSTEM: ${{ inputs.system }}
        AB_OLD: ${{ inputs.old }}
        AB_NEW: ${{ inputs.new }}
        AB_MARGIN: ${{ inputs.margin }}
        AB_OPTIONS: ${{ inputs.options }}
        AB_PROGRAM: ${{ inputs.raftperf }}
      run: bash "$GITHUB_ACTION_PATH/compare"
