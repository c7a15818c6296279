using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>The requests to the controller that the observations of a broker lead to. The simulation covers whole clusters.</summary>
public sealed class DiskFaultRequestsTests
{
    private static readonly Uuid Disk = new(5, 5);
    private static readonly TopicIdPartition First = new(new Uuid(7, 7), 0);

    private readonly DiskFaultRequests _requests;
    private Uuid? _directory = Disk;

    public DiskFaultRequestsTests() => _requests = new(brokerId: 1, _ => _directory);

    [Fact]
    public void A_single_broker_reports_damage_but_no_full_disk()
    {
        DiskObservations full = new([("/disk", Disk, DirectoryCondition.Full)], Damaged: [], Logs: []);

        Assert.Null(_requests.NextReport(full, MetadataImage.Empty, brokerEpoch: 9, nowMs: 0));
        ReportReplicasRequest? report = _requests.NextReport(full with { Damaged = [First] }, MetadataImage.Empty, 9, nowMs: 0);

        Assert.Equal(First.TopicId, Assert.Single(report!.DamagedLeaders).TopicId);
        Assert.Empty(report.Directories);
    }

    [Fact]
    public void A_failed_assignment_is_repeated_with_the_newest_decision()
    {
        _directory = Uuid.LostDirectory;
        _requests.Assign([First, First]);
        AssignReplicasToDirsRequest withdrawal = _requests.TakeAssignment(brokerEpoch: 9)!;
        Assert.Equal(Uuid.LostDirectory, Assert.Single(withdrawal.Directories).Id);
        Assert.False(_requests.HasAssignments);

        _requests.AssignmentFailed(withdrawal);
        _directory = Disk;

        AssignReplicasToDirsRequest.DirectoryData repeated = Assert.Single(_requests.TakeAssignment(brokerEpoch: 9)!.Directories);
        Assert.Equal(Disk, repeated.Id);
        Assert.Equal(First.Partition, Assert.Single(Assert.Single(repeated.Topics).Partitions).PartitionIndex);
    }

    [Fact]
    public void Many_replicas_take_several_requests_and_those_without_a_directory_none()
    {
        _requests.Assign(Enumerable.Range(0, 2_001).Select(index => First with { Partition = index }));

        Assert.Equal(2_000, _requests.TakeAssignment(brokerEpoch: 9)!.Directories[0].Topics[0].Partitions.Length);
        Assert.True(_requests.HasAssignments);
        _directory = null;
        Assert.Null(_requests.TakeAssignment(brokerEpoch: 9));
        Assert.False(_requests.HasAssignments);
    }
}
