using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>A cluster works at every metadata.version that Kafka 4.4 reads, and keeps working when it is upgraded.</summary>
public class EveryMetadataVersionTests
{
    private const sbyte Upgrade = 1;

    public static TheoryData<short> All() =>
        [.. Enumerable.Range(0, FeatureCatalog.HighestMetadataVersion + 1)
            .Where(static level => level >= FeatureCatalog.LowestMetadataVersion).Select(static level => (short)level)];

    [Theory]
    [MemberData(nameof(All))]
    public void Topics_are_made_moved_and_kept(short metadataVersion)
    {
        var fixture = new ControllerFixture(3, metadataVersion);
        Use(fixture, "before");
        AssertSnapshotKeepsAll(fixture);

        UpdateFeaturesResponse raised = fixture.Run(fixture.Controller.UpdateFeatures(new UpdateFeaturesRequest
        {
            FeatureUpdates =
            [
                new UpdateFeaturesRequest.FeatureUpdateKey
                {
                    Feature = FeatureNames.MetadataVersion, MaxVersionLevel = FeatureCatalog.HighestMetadataVersion, UpgradeType = Upgrade,
                },
            ],
        }, 2, 1));
        Assert.Equal((ErrorCode.None, FeatureCatalog.HighestMetadataVersion), (raised.ErrorCode, fixture.Image.MetadataVersion));
        foreach (int broker in fixture.Image.Brokers.Keys) Assign(fixture, "before", broker);
        AssertAllAreLed(fixture);
        Use(fixture, "after");
        AssertSnapshotKeepsAll(fixture);
    }

    [Fact]
    public void A_running_broker_registers_its_directories_once_the_metadata_version_supports_them()
    {
        var fixture = new ControllerFixture(0, 16);
        BrokerRegistrationRequest registration = fixture.Registration(1);
        fixture.Run(fixture.Controller.RegisterBroker(registration, fixture.Image.Offset + 1, 0));
        fixture.Heartbeat(1);
        BrokerImage before = fixture.Image.Brokers[1];
        Assert.Empty(before.LogDirs);
        fixture.Commit([new FeatureLevelRecord { Name = FeatureNames.MetadataVersion, FeatureLevel = 17 }]);

        for (int times = 0; times < 2; times++)
        {
            BrokerRegistrationResponse response = fixture.Run(fixture.Controller.RegisterBroker(registration, fixture.Image.Offset + 1, 0));
            Assert.Equal((ErrorCode.None, before.Epoch), (response.ErrorCode, response.BrokerEpoch));
        }

        BrokerImage after = fixture.Image.Brokers[1];
        Assert.Equal(registration.LogDirs, after.LogDirs);
        Assert.Equal((before.Epoch, false, before.IncarnationId), (after.Epoch, after.IsFenced, after.IncarnationId));
        Assert.Equal(2, fixture.Log.OfType<RegisterBrokerRecord>().Count());
    }

    [Theory]
    [InlineData(11, 1)]
    [InlineData(12, 0)]
    public void Old_nodes_learn_by_a_new_leader_epoch_that_a_replica_left_the_isr(short metadataVersion, int leaderEpoch)
    {
        var fixture = new ControllerFixture(2, metadataVersion);
        fixture.Create("t", 1, 2);
        fixture.Heartbeat(fixture.Image.Topic("t")!.Partitions[0].Replicas[1], wantFence: true);
        Assert.Single(fixture.Image.Topic("t")!.Partitions[0].Isr);
        Assert.Equal(leaderEpoch, fixture.Image.Topic("t")!.Partitions[0].LeaderEpoch);
    }

    [Fact]
    public void Cordoned_directories_are_refused_before_the_metadata_version_supports_them()
    {
        var fixture = new ControllerFixture(2, 29);
        foreach (sbyte operation in (sbyte[])[0, 1])
        {
            IncrementalAlterConfigsResponse.AlterConfigsResourceResponse refused =
                fixture.Alter(ConfigResource.Broker(2), "cordoned.log.dirs", operation, operation == 0 ? "/data" : null);
            Assert.Equal(ErrorCode.InvalidConfig, refused.ErrorCode);
            Assert.EndsWith("requires metadata.version >= 4.3-IV0", refused.ErrorMessage, StringComparison.Ordinal);
        }

        fixture = new ControllerFixture(2, 30);
        Assert.Equal(ErrorCode.None, fixture.Alter(ConfigResource.Broker(2), "cordoned.log.dirs", 0, "/data").ErrorCode);
    }

    private static void Use(ControllerFixture fixture, string name)
    {
        Assert.Equal(ErrorCode.None, fixture.Create(name, 2, 2, ("min.insync.replicas", "2")).ErrorCode);
        Assert.Equal(ErrorCode.None, fixture.Alter(ConfigResource.Topic(name), "retention.ms", 0, "7").ErrorCode);
        Assert.Equal(ErrorCode.None, fixture.Run(fixture.Controller.CreatePartitions(new CreatePartitionsRequest
        {
            Topics = [new CreatePartitionsRequest.CreatePartitionsTopic { Name = name, Count = 3, Assignments = null }],
        })).Results[0].ErrorCode);
        Move(fixture, name);
        foreach (int broker in fixture.Image.Brokers.Keys)
        {
            fixture.Heartbeat(broker, wantFence: true);
            fixture.Heartbeat(broker);
            fixture.Heartbeat(broker, wantShutDown: true);
            fixture.Start(broker);
            Assign(fixture, name, broker);
        }

        fixture.Run(fixture.Controller.AllocateProducerIds(
            new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = fixture.Image.Brokers[1].Epoch }));
        fixture.Run(fixture.Controller.RegisterController(new ControllerRegistrationRequest
        {
            ControllerId = 9,
            Features =
                [.. FeatureCatalog.Supported.Select(static feature => new ControllerRegistrationRequest.Feature
                {
                    Name = feature.Key, MinSupportedVersion = feature.Value.Lowest, MaxSupportedVersion = feature.Value.Highest,
                })],
        }));
        fixture.Run(fixture.Controller.UnregisterController(new UnregisterControllerRequest { ControllerId = 9 }, [1]));
        fixture.Run(fixture.Controller.AlterUserScramCredentials(new AlterUserScramCredentialsRequest
        {
            Upsertions =
                [new AlterUserScramCredentialsRequest.ScramCredentialUpsertion { Name = name, Mechanism = 1, Iterations = 4096 }],
        }));
        AssertAllAreLed(fixture);
    }

    // From two replicas to the third broker alone, which catches up.
    private static void Move(ControllerFixture fixture, string name)
    {
        TopicImage topic = fixture.Image.Topic(name)!;
        int target = fixture.Image.Brokers.Keys.First(id => !topic.Partitions[0].Replicas.Contains(id));
        AlterPartitionReassignmentsResponse response = fixture.Run(fixture.Controller.AlterPartitionReassignments(
            new AlterPartitionReassignmentsRequest
            {
                Topics =
                [
                    new AlterPartitionReassignmentsRequest.ReassignableTopic
                    {
                        Name = name,
                        Partitions =
                            [new AlterPartitionReassignmentsRequest.ReassignablePartition { PartitionIndex = 0, Replicas = [target] }],
                    },
                ],
            }));
        Assert.Equal(ErrorCode.None, response.Responses[0].Partitions[0].ErrorCode);
        PartitionImage moving = fixture.Image.Topic(name)!.Partitions[0];
        Assert.Equal([target], moving.AddingReplicas);
        fixture.Run(fixture.Controller.AlterPartition(new AlterPartitionRequest
        {
            BrokerId = moving.Leader,
            BrokerEpoch = fixture.Image.Brokers[moving.Leader].Epoch,
            Topics =
            [
                new AlterPartitionRequest.TopicData
                {
                    TopicId = topic.Id,
                    Partitions =
                    [
                        new AlterPartitionRequest.PartitionData
                        {
                            LeaderEpoch = moving.LeaderEpoch,
                            PartitionEpoch = moving.PartitionEpoch,
                            NewIsrWithEpochs =
                                [.. moving.Replicas.Select(id => new AlterPartitionRequest.BrokerState
                                {
                                    BrokerId = id, BrokerEpoch = fixture.Image.Brokers[id].Epoch,
                                })],
                        },
                    ],
                },
            ],
        }));
        PartitionImage moved = fixture.Image.Topic(name)!.Partitions[0];
        Assert.Equal([target], moved.Replicas);
        Assert.Equal(moved.Replicas.Length, moved.Directories.Length);
    }

    private static void Assign(ControllerFixture fixture, string name, int broker)
    {
        TopicImage topic = fixture.Image.Topic(name)!;
        fixture.Run(fixture.Controller.AssignReplicasToDirs(new AssignReplicasToDirsRequest
        {
            BrokerId = broker,
            BrokerEpoch = fixture.Image.Brokers[broker].Epoch,
            Directories =
            [
                new AssignReplicasToDirsRequest.DirectoryData
                {
                    Id = new Uuid(5, (ulong)broker),
                    Topics =
                    [
                        new AssignReplicasToDirsRequest.TopicData
                        {
                            TopicId = topic.Id,
                            Partitions =
                                [.. Enumerable.Range(0, topic.Partitions.Length).Select(static index =>
                                    new AssignReplicasToDirsRequest.PartitionData { PartitionIndex = index })],
                        },
                    ],
                },
            ],
        }));
    }

    private static void AssertAllAreLed(ControllerFixture fixture) => Assert.All(
        fixture.Image.TopicsById.Values.SelectMany(static topic => topic.Partitions),
        static partition => Assert.NotEqual(PartitionImage.NoLeader, partition.Leader));

    private static void AssertSnapshotKeepsAll(ControllerFixture fixture)
    {
        IMessage[] snapshot = WrittenRecords.Reread([.. ImageRecords.Of(fixture.Image)], fixture.Image.MetadataVersion);
        Assert.Equal(ControllerFixture.Dump(fixture.Image), ControllerFixture.Dump(ControllerFixture.Replay(snapshot)));
        Assert.Equal(ControllerFixture.Dump(fixture.Image), ControllerFixture.Dump(ControllerFixture.Replay(fixture.Log)));
    }
}
