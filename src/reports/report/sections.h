// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/document.h"
#include "report/subject.h"

namespace raftperf::report {

// The sections of a report, each from the same subject to its text, tables and figures. An
// empty section (no blocks) has nothing to say about these inputs and is left out.
Section measured_section(const Subject& subject);
/// The figures of each curve in one table.
Section glance_section(const Subject& subject);
Section comfort_section(const Subject& subject);
Section knee_section(const Subject& subject);
Section cost_section(const Subject& subject);
/// The throughput of the searched systems, relative to the first; empty with fewer than two.
Figures ranking_chart(const Subject& subject);
/// Latency over the offered rate, of all systems.
Figures answer_chart(const Subject& subject);
Section latency_section(const Subject& subject);
Section carried_section(const Subject& subject);
Section percentiles_section(const Subject& subject);
Section seconds_section(const Subject& subject);
Section steps_section(const Subject& subject);
Section reads_section(const Subject& subject);
Section errors_section(const Subject& subject);
Section cpu_section(const Subject& subject);
Section faults_section(const Subject& subject);
Section fault_timelines_section(const Subject& subject);
Section fault_events_section(const Subject& subject);
Section linearizability_section(const Subject& subject);
Section workload_section(const Subject& subject);
Section comparisons_section(const Subject& subject);
Section closed_section(const Subject& subject);
Section modes_section(const Subject& subject);
Section paused_section(const Subject& subject);
Section sensitivity_section(const Subject& subject);
Section generator_section(const Subject& subject);
Section rates_section(const Subject& subject);
Section environment_section(const Subject& subject);
Section rows_section(const Subject& subject);
Section failures_section(const Subject& subject);
Section flamegraphs_section(const Subject& subject);
/// Empty unless the profiled runs are of exactly two configurations.
Section profile_changes_section(const Subject& subject);

// REQUIRES: the inputs are one run with its record.
Section run_timeline_section(const Subject& subject);

/// All that is said about one run, by topic, for the terminal and the page. None is empty.
std::vector<Section> run_topics(const record::RunRecord& record, const analysis::Target& target);

}  // namespace raftperf::report
