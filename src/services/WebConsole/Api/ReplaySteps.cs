using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>
/// Runs each numbered step of a replay at most once, however often it is requested. It keeps the result of the last step of each replay
/// in memory, and answers a repeated request with it. Replays belong to users, not to sessions, so a new login continues them. Thread-safe.
/// </summary>
/// <param name="bytesMax">Of all results. The newest is kept even if it is larger.</param>
internal sealed class ReplaySteps(long bytesMax)
{
    // Every step goes through all entries.
    private const int ReplaysMax = 1_000;

    // For the ID, the hash and the objects of an entry.
    private const int EntryBytes = 1_024;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string User, string Id), Step> _last = [];
    private long _requests;

    /// <summary>
    /// Adds two fields to the result. "isRepeated" says that an earlier request has run the step. "followsKnownStep" says that this node
    /// remembered the previous step at that time. Otherwise it may have forgotten that it had already run this one.
    /// </summary>
    /// <param name="hash">Of the arguments.</param>
    /// <param name="run">Must have written nothing if it throws a refusal. The step can then be requested again.</param>
    /// <exception cref="RefusedCallException">The replay is already past this step, or has run it with other arguments.</exception>
    public async Task<JsonObject> RunAsync(string user, string id, int number, byte[] hash, Func<Task<JsonObject>> run)
    {
        Step? earlier, step;
        lock (_lock)
        {
            earlier = _last.GetValueOrDefault((user, id));
            bool isRepeated = earlier?.Number == number && earlier.Hash.AsSpan().SequenceEqual(hash);
            if (!isRepeated && earlier is not null && (number <= earlier.Number || earlier.IsRunning))
            {
                throw new RefusedCallException(
                    HttpStatusCode.Conflict,
                    $"This replay has been continued in another tab or script, which has reached step {earlier.Number}. Discard it here.");
            }

            step = _last[(user, id)] = isRepeated ? earlier! : new(number, hash);
            step.UsedAt = ++_requests;
        }

        if (step != earlier) await RunOnceAsync((user, id), step, earlier, run).WithoutHostPool();
        JsonObject result = JsonNode.Parse(await step.Result.Task.WithoutHostPool())!.AsObject();
        result["isRepeated"] = step == earlier;
        return result;
    }

    private async Task RunOnceAsync((string, string) key, Step step, Step? earlier, Func<Task<JsonObject>> run)
    {
        Task<string> running = DescribeAsync();
        await running.SuppressThrowing();
        string? json = running.IsCompletedSuccessfully ? await running.WithoutHostPool() : null;
        lock (_lock)
        {
            step.IsRunning = false;
            step.Bytes += 2L * (json?.Length ?? 0);

            // After an unexpected failure the step may have written something, so the node must not vouch for the next attempt.
            bool isRefused = running.Exception?.InnerException is { } cause && RefusedCallException.IsRefusal(cause);
            if (json is not null) MakeRoom(step);
            else if (isRefused && earlier is not null) _last[key] = earlier;
            else _last.Remove(key);
        }

        step.Result.SetFromTask(running);

        async Task<string> DescribeAsync()
        {
            JsonObject result = await run().WithoutHostPool();
            result["followsKnownStep"] = earlier?.Number == step.Number - 1;
            return result.ToJsonString();
        }
    }

    // The user who holds the most loses a replay, so that nobody can displace those of the others.
    private void MakeRoom(Step newest)
    {
        while (_last.Count > ReplaysMax || _last.Values.Sum(static step => step.Bytes) > bytesMax)
        {
            var largest = _last.Where(entry => entry.Value != newest && !entry.Value.IsRunning)
                .GroupBy(static entry => entry.Key.User).MaxBy(static own => own.Sum(static entry => entry.Value.Bytes));
            if (largest is null) return;
            _last.Remove(largest.MinBy(static entry => entry.Value.UsedAt).Key);
        }
    }

    private sealed class Step(int number, byte[] hash)
    {
        public int Number => number;

        public byte[] Hash => hash;

        /// <summary>As JSON.</summary>
        public Completion<string> Result { get; } = new();

        public long UsedAt { get; set; }

        public bool IsRunning { get; set; } = true;

        public long Bytes { get; set; } = EntryBytes;
    }
}
