using KafkaCompatBroker.Simulation.Console;
using KafkaCompatBroker.Simulation.Replication.Compacted;
using KafkaCompatBroker.Simulation.Replication.Restored;

const string Usage = """
    usage: [quorum] --seeds A-B [--long] [--fault NAME] [--verbose]      metadata quorums
           groups --seeds A-B [--protocol classic|consumer|mixed|share|streams|migration] [--verbose]   group coordinators
           transactions --seeds A-B [--bug NAME]      transaction coordinators
           logs --seeds A-B [--verbose]      logs of partitions
           compaction --seeds A-B [--verbose]      compacted partitions with absent replicas
           restores --seeds A-B [--verbose]      tiered partitions whose disks are restored
           copies --seeds A-B [--verbose]      mirrors, backups and restores
           replication --seeds A-B [--long] [--verbose]      whole clusters
    """;

var verb = args.Length > 0 && !args[0].StartsWith('-') ? args[0] : "quorum";
var options = RunOptions.Parse(args.AsSpan(args.Length > 0 && args[0] == verb ? 1 : 0));
var violations = (verb, options) switch
{
    (_, null) => null,
    ("quorum", { Protocol: null, Bug: null }) => QuorumRuns.Run(options),
    ("groups", { IsLong: false, Fault: null, Bug: null }) => GroupRuns.Run(options),
    ("transactions", { IsLong: false, IsVerbose: false, Fault: null, Protocol: null }) => TransactionRuns.Run(options),
    ("logs", { IsLong: false, Fault: null, Protocol: null, Bug: null }) => LogRuns.Run(options),
    ("compaction", { IsLong: false, Fault: null, Protocol: null, Bug: null }) => DirectedRuns.Run(verb, CompactionSimulator.Run, options),
    ("restores", { IsLong: false, Fault: null, Protocol: null, Bug: null }) => DirectedRuns.Run(verb, RestoreSimulator.Run, options),
    ("copies", { IsLong: false, Fault: null, Protocol: null, Bug: null }) => CopyRuns.Run(options),
    ("replication", { Fault: null, Protocol: null, Bug: null }) => ReplicationRuns.Run(options),
    _ => (int?)null,
};
if (violations is null) System.Console.Error.WriteLine(Usage);
return violations switch { null => 2, 0 => 0, _ => 1 };
