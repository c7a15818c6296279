using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>
/// Keeps this registry from writing while Confluent's or Karapace runs on the same topic. Those elect their leader in a group, which this
/// one only describes. Anybody can join a group, so an address that a member names is shown but never contacted. For one caller at a time.
/// </summary>
internal sealed class OtherRegistries(RegistryNode node) : IDisposable
{
    private const string ProtocolType = "sr";
    private const int UrlLengthMax = 300;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    // A leader that has just lost its membership may still have a write in flight.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly PeerConnections _brokers = node.Connect("schema-registry");
    private bool _hasSeenMembers;
    private long? _emptySinceTicks;

    private string Group => node.Config.Registry.Group;

    /// <exception cref="RegistryException">Another registry is running.</exception>
    /// <exception cref="IOException">It is not yet certain that none is.</exception>
    public async Task DemandNoneAsync()
    {
        if (await DescribeAsync().WithoutHostPool() is { ProtocolType: ProtocolType, Members: [_, ..] members })
        {
            _hasSeenMembers = true;
            _emptySinceTicks = null;
            string? url =
                members.Select(static member => LeaderUrl(member.MemberAssignment.Span)).FirstOrDefault(static url => url is not null);
            throw new RegistryException(
                RegistryError.UnknownLeader,
                $"Another schema registry is running in group {Group}, so this one only reads. Send changes to {url ?? "that registry"}, "
                + "or stop it.");
        }

        if (_hasSeenMembers && node.Time.GetElapsedTime(_emptySinceTicks ??= node.Time.GetTimestamp()) < Grace)
        {
            throw new IOException($"Another schema registry has left group {Group} only moments ago.");
        }

        _hasSeenMembers = false;
    }

    public void Dispose() => _brokers.Dispose();

    private async Task<DescribeGroupsResponse.DescribedGroup?> DescribeAsync()
    {
        // There are no groups then, and FindCoordinator would create the topic.
        if (node.Image().Topic(TopicName.GroupMetadata) is null) return null;
        FindCoordinatorResponse.Coordinator coordinator = (await _brokers.CallAsync(
            node.Config.NodeId, new FindCoordinatorRequest { CoordinatorKeys = [Group] },
            ResponseTimeout).WithoutHostPool()).Coordinators[0];
        ThrowIfError(coordinator.ErrorCode);
        DescribeGroupsResponse.DescribedGroup group = (await _brokers.CallAsync(
            coordinator.NodeId, new DescribeGroupsRequest { Groups = [Group] }, ResponseTimeout).WithoutHostPool()).Groups[0];
        if (group.ErrorCode != ErrorCode.GroupIdNotFound) ThrowIfError(group.ErrorCode);
        return group;
    }

    private void ThrowIfError(ErrorCode error)
    {
        if (error == ErrorCode.None) return;
        string reason = $"Group {Group} cannot be checked for other registries: {error.Message()}";
        throw error.IsRetriable() ? new IOException(reason) : new RegistryException(RegistryError.StoreError, reason);
    }

    private static string? LeaderUrl(ReadOnlySpan<byte> assignment)
    {
        try
        {
            return JsonText.ParseObject(assignment)["master_identity"] is JsonObject leader
                && $"{leader["scheme"] ?? "http"}://{leader["host"]}:{leader["port"]}" is { Length: <= UrlLengthMax } url ? url : null;
        }
        catch (Exception cause) when (JsonText.IsMalformed(cause))
        {
            // Members have no assignment during a rebalance.
            return null;
        }
    }
}
