using System.Diagnostics;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Waits until coordinators are available: their topics are created by the first request, and loaded after a start.</summary>
internal static class Coordinators
{
    public const sbyte Group = 0;
    public const sbyte Transaction = 1;
    private const short FindVersion = 3;
    private const short FetchVersion = 5;
    private const int PollMs = 2;

    /// <summary>Makes sure that a key has a coordinator.</summary>
    public static void Find(WireClient client, string key, sbyte kind)
    {
        while (client.Call(
            new FindCoordinatorRequest { Key = key, KeyType = kind }, FindVersion).ErrorCode != ErrorCode.None)
        {
            Thread.Sleep(PollMs);
        }

        // FindCoordinator names a coordinator before it has finished loading.
        if (kind == Group) AwaitOffsets(client, key);
    }

    /// <summary>How long it takes from now until a group's offsets can be read: the time that a coordinator loads.</summary>
    public static LoadResult AwaitLoaded(LoadOptions options)
    {
        long start = Stopwatch.GetTimestamp();
        using var client = new WireClient(options.Bootstrap);
        Find(client, options.GroupName, Group);
        var result = new LoadResult();
        result.Extra["loadedMs"] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        return result;
    }

    private static void AwaitOffsets(WireClient client, string group)
    {
        while (true)
        {
            OffsetFetchResponse response = client.Call(new OffsetFetchRequest { GroupId = group, Topics = null }, FetchVersion);
            if (response.ErrorCode == ErrorCode.None) return;
            bool isComing =
                response.ErrorCode is ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable;
            if (!isComing) throw new IOException($"offsets cannot be read: {response.ErrorCode}");
            Thread.Sleep(PollMs);
        }
    }
}
