// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

namespace raftperf::cluster {

/// The process that answers for a job (job.h): `raftperf host keep FOLDER`. It starts the program
/// and waits, without using the CPU, for the end of its owner, the job's limit, or SIGTERM. Then it
/// stops the program and all that is left of it, and removes its data; where the owner has ended
/// also the folder. If this process is killed the kernel kills the program, and the next start on
/// the machine removes the data. It never closes the descriptors that it inherits, which hold the
/// ports of its cluster (port_reservation.h).
///
/// A server's keeper stays when the server has ended. It takes requests of one line at
/// the job's address, and answers each with one:
///
///   usage          what the program and its children have used: a `NodeUsage` as text
///   traffic        what they have sent and received: a `NodeTraffic` as text
///   threads        what their threads are doing: a `ThreadSample` as text; the connection stays
///   machine        a `MachineReading` as text; the connection stays, as with the next two
///   WORD witness   watches the machine's pauses until `pauses`, or until the caller leaves
///   pauses         the next of those, by CLOCK_MONOTONIC; none when all have been told
///   watch          no answer, but a line for each end of the program, as long as the caller stays
///   WORD stop      SIGSTOP; or continue, SIGCONT; or kill, SIGKILL: the data stay
///   WORD end       stops the program in an orderly way: the data stay
///   WORD start     starts the program again on its data, unless it runs
///   WORD join LIST kills it, removes its data, and starts it as a new member of that list
///   WORD release   the job outlives its owner from now on
///   WORD log ...   the size of its log, then a part of it instead of a line: node_log.h
///   fault WORD ... node_faults.h
///
/// Returns the exit status. Must have the process to itself.
int keep_job(const std::filesystem::path& folder);

}  // namespace raftperf::cluster
