using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>A fake broker that is only registered with the controller. The test fetches on its behalf.</summary>
internal sealed class FakeFollower : IDisposable
{
    private const short FetchVersion = 17;

    private readonly TestClient _leader;
    private readonly TestClient _controller;

    private FakeFollower(int id, TestClient leader, TestClient controller)
    {
        Id = id;
        _leader = leader;
        _controller = controller;
        Listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    /// <summary>The advertised port; it refuses connections unless the broker listens.</summary>
    public Socket Listener { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public int Id { get; }

    public bool IsBehindProxy { get; private set; }

    public long Epoch { get; private set; }

    public static async Task<FakeFollower> StartAsync(int id, TestBroker node, bool listens = false, bool isBehindProxy = false)
    {
        FakeFollower follower = new(
            id, await node.ConnectAsync(), await TestClient.ConnectAsync(node.Server.Endpoints["CONTROLLER"].Port));
        follower.IsBehindProxy = isBehindProxy;
        if (listens) follower.Listener.Listen();
        await follower.RegisterAsync(node.Server.ClusterId);
        await follower.HeartbeatAsync();
        return follower;
    }

    public async Task RegisterAsync(string clusterId)
    {
        BrokerRegistrationResponse response = await _controller.CallAsync(
            new BrokerRegistrationRequest
            {
                BrokerId = Id,
                Rack = $"rack-{Id}",
                ClusterId = clusterId,
                IncarnationId = RandomId.Next(),
                Listeners = [new() { Name = "PLAINTEXT", Host = "127.0.0.1", Port = (ushort)((IPEndPoint)Listener.LocalEndPoint!).Port }],
                Features =
                    [.. FeatureCatalog.Supported.Select(static entry => new BrokerRegistrationRequest.Feature
                    {
                        Name = entry.Key, MinSupportedVersion = entry.Value.Lowest, MaxSupportedVersion = entry.Value.Highest,
                    }), .. IsBehindProxy ? [] : (BrokerRegistrationRequest.Feature[])[DirectListeners.Declare("PLAINTEXT")]],
                LogDirs = [RandomId.Next()],
                PreviousBrokerEpoch = -1,
            },
            4);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Epoch = response.BrokerEpoch;
    }

    /// <summary>Sends a heartbeat that unfences the broker, or requests fencing or shutdown.</summary>
    public async Task HeartbeatAsync(bool wantsFence = false, bool wantsShutDown = false)
    {
        BrokerHeartbeatResponse response = await _controller.CallAsync(
            new BrokerHeartbeatRequest
            {
                BrokerId = Id,
                BrokerEpoch = Epoch,
                CurrentMetadataOffset = long.MaxValue,
                WantFence = wantsFence,
                WantShutDown = wantsShutDown,
            }, 1);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }

    public async Task<FetchResponse.PartitionData> FetchAsync(
        Uuid topic, long offset, int waitMs = 0, int leaderEpoch = 0, int lastEpoch = -1, long? brokerEpoch = null, long logStart = 0,
        int? replicaId = null)
    {
        FetchResponse response = await _leader.CallAsync(
            new FetchRequest
            {
                ReplicaState = new() { ReplicaId = replicaId ?? Id, ReplicaEpoch = brokerEpoch ?? Epoch },
                MaxWaitMs = waitMs,
                MinBytes = 1,
                MaxBytes = 1 << 20,
                SessionEpoch = -1,
                Topics =
                [
                    new()
                    {
                        TopicId = topic,
                        Partitions =
                            [new()
                            {
                                PartitionMaxBytes = 1 << 20, FetchOffset = offset, CurrentLeaderEpoch = leaderEpoch,
                                LastFetchedEpoch = lastEpoch, LogStartOffset = logStart,
                            }],
                    },
                ],
            },
            FetchVersion);
        return response.Responses[0].Partitions[0];
    }

    /// <summary>Closes the heartbeat connection.</summary>
    public void Disconnect() => _controller.Dispose();

    public void Dispose()
    {
        Listener.Dispose();
        _leader.Dispose();
        _controller.Dispose();
    }
}
