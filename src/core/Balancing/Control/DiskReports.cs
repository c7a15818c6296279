using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>The latest disk report of each broker, with the sizes of replicas looked up by partition.</summary>
public sealed class DiskReports
{
    // A report names the largest replicas and adds up the rest, so that it stays small on a broker with many partitions.
    private const int ReplicasNamedMax = 2_000;

    private readonly Dictionary<int, ReportDisksRequest> _byBroker = [];
    private readonly Dictionary<(int Broker, string Topic, int Partition), long> _sizes = [];

    /// <param name="reports">Of two reports of one broker the later counts.</param>
    public DiskReports(IEnumerable<ReportDisksRequest> reports)
    {
        foreach (ReportDisksRequest report in reports) _byBroker[report.BrokerId] = report;
        foreach (ReportDisksRequest report in _byBroker.Values)
        {
            foreach (var replica in report.Replicas) _sizes[(report.BrokerId, replica.Topic, replica.PartitionIndex)] = replica.SizeBytes;
        }
    }

    /// <summary>Condenses a broker's DescribeLogDirs response. Offline and cordoned directories offer no room.</summary>
    public static ReportDisksRequest Condense(int brokerId, DescribeLogDirsResponse response)
    {
        var known = response.Results.Where(static directory => directory is { ErrorCode: ErrorCode.None, TotalBytes: > 0 }).ToArray();
        ReportDisksRequest.ReplicaData[] largestFirst =
        [
            .. from directory in response.Results
               from topic in directory.Topics
               from log in topic.Partitions
               where !log.IsFutureKey
               orderby log.PartitionSize descending
               select new ReportDisksRequest.ReplicaData { Topic = topic.Name, PartitionIndex = log.PartitionIndex, SizeBytes =
                   log.PartitionSize },
        ];
        return new ReportDisksRequest
        {
            BrokerId = brokerId,
            TotalBytes = known.Sum(static directory => directory.TotalBytes - (directory.IsCordoned ? directory.UsableBytes : 0)),
            UsableBytes = known.Sum(static directory => directory.IsCordoned ? 0 : directory.UsableBytes),
            Replicas = [.. largestFirst.Take(ReplicasNamedMax)],
            OtherReplicas = Math.Max(0, largestFirst.Length - ReplicasNamedMax),
            OtherReplicaBytes = largestFirst.Skip(ReplicasNamedMax).Sum(static replica => replica.SizeBytes),
        };
    }

    /// <summary>A report as a command carries it.</summary>
    public static AlterBalanceRequest.DiskData Encode(ReportDisksRequest report)
    {
        using WireBuffer buffer = new();
        report.Write(buffer, 0);
        return new() { Report = buffer.ToArray() };
    }

    /// <summary>The bytes of all replicas in a report.</summary>
    public static double ReplicaBytes(ReportDisksRequest report) =>
        report.OtherReplicaBytes + report.Replicas.Sum(static replica => (double)replica.SizeBytes);

    public bool Has(int brokerId) => _byBroker.ContainsKey(brokerId);

    /// <summary>Null when the broker has not reported, or does not know the size of its volumes.</summary>
    public NodeDisk? DiskOf(int brokerId) => _byBroker.TryGetValue(brokerId, out ReportDisksRequest? report) && report.TotalBytes > 0
        ? new NodeDisk(report.TotalBytes, (long)Math.Max(0, report.TotalBytes - report.UsableBytes - ReplicaBytes(report))) : null;

    public int UsedPercent(int brokerId) => _byBroker.TryGetValue(brokerId, out ReportDisksRequest? report) && report.TotalBytes > 0
        ? (int)(100 - (100.0 * report.UsableBytes / report.TotalBytes)) : 0;

    /// <summary>The size of one replica; 0 when the report does not name it.</summary>
    public long SizeOn(int brokerId, string topic, int partition) => _sizes.GetValueOrDefault((brokerId, topic, partition));

    /// <summary>The size of a partition's largest replica; an average if no report names it.</summary>
    public long SizeOf(string topic, int partition, int[] replicas)
    {
        long largest = -1;
        long average = 0;
        foreach (int id in replicas)
        {
            if (_sizes.TryGetValue((id, topic, partition), out long size))
            {
                largest = Math.Max(largest, size);
            }
            else if (_byBroker.GetValueOrDefault(id) is { OtherReplicas: > 0 } report)
            {
                average = report.OtherReplicaBytes / report.OtherReplicas;
            }
        }

        return Math.Max(0, largest >= 0 ? largest : average);
    }
}
