using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Quorum.Tests;

/// <summary>Beside a controller of an older release, during a rolling upgrade.</summary>
public class OldControllerTests
{
    [Fact]
    public async Task A_controller_without_pre_vote_support_does_not_block_an_election()
    {
        using TcpListener old = new(IPAddress.Loopback, 0);
        old.Start();
        Task serving = OfferVotesAsync(old);
        int port = ((IPEndPoint)old.LocalEndpoint).Port;
        Voter voter = new(new ReplicaKey(2, DirectoryId.Zero), [new VoterEndpoint("CONTROLLER", "127.0.0.1", port)], 0, 0);
        using RaftTransport transport = new(
            new QuorumEndpoints(new VoterSet([voter]), [], "CONTROLLER", NodeSecurity.None, link: null), "cluster", 1,
            new RaftTransportOptions(20_000, 1024, 1024));
        TaskCompletionSource<RaftMessage> response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        transport.Send(
            new RaftVoteRequest(7, 1, 2, 5, new ReplicaKey(1, DirectoryId.Zero), voter.Key, new LogPosition(3, 4), PreVote: true),
            response.SetResult);
        Assert.Equal(new RaftVoteResponse(7, 2, 1, RaftError.None, 5, -1, true), await response.Task);
        await serving;
    }

    /// <summary>Responds to the first request, ApiVersions.</summary>
    private static async Task OfferVotesAsync(TcpListener listener)
    {
        using TcpClient client = await listener.AcceptTcpClientAsync();
        NetworkStream stream = client.GetStream();
        byte[] length = new byte[4];
        await stream.ReadExactlyAsync(length);
        byte[] request = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(request);
        using WireBuffer body = new();
        body.WriteInt32(BinaryPrimitives.ReadInt32BigEndian(request.AsSpan(4)));
        new ApiVersionsResponse
        {
            ApiKeys = [new ApiVersionsResponse.ApiVersion { ApiKey = (short)ApiKey.Vote, MinVersion = 0, MaxVersion = 1 }],
        }.Write(body, BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(2)));
        byte[] response = body.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(length, response.Length);
        await stream.WriteAsync((byte[])[.. length, .. response]);
    }
}
