using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Stops the parts of a node in the reverse order of their start. Each receives a flag that says whether the shutdown is clean.
/// </summary>
internal sealed class StopOrder(Supervisor supervisor)
{
    // A part of a failed node may wait for work that will never end. The logs write nothing any more, so they can be closed under it.
    private static readonly TimeSpan TimeoutAfterFailure = TimeSpan.FromSeconds(5);

    private readonly Stack<(string Part, Func<bool, Task> Stop)> _stops = new();

    public void Add(string part, Action<bool> stop) => Add(part, isClean =>
    {
        stop(isClean);
        return Task.CompletedTask;
    });

    public void Add(string part, Func<bool, Task> stop) => _stops.Push((part, stop));

    public async Task StopAsync(bool isClean, ILogger logger)
    {
        while (_stops.TryPop(out (string Part, Func<bool, Task> Stop) stop))
        {
            // A part that fails to stop must not keep the others from closing their files.
            Task stopping = supervisor.Failure is null ? RunAsync(stop.Stop, isClean).Observed() : KillOnWorkerAsync(stop.Stop);
            do
            {
                await stopping.WaitAsync(TimeoutAfterFailure, Workers.Time).SuppressThrowing();
            }
            while (!stopping.IsCompleted && supervisor.Failure is null);

            // The part may have ended on a thread that a later part waits for, such as one of a log directory.
            if (!Workers.IsCurrent) await Workers.Switch();
            if (stopping.Exception?.InnerException is { } cause) NodeLog.StopFailed(logger, cause, stop.Part);
        }
    }

    // So that the timeout also covers a part that blocks.
    private static Task KillOnWorkerAsync(Func<bool, Task> stop) => Workers.Run(() => stop(false));

    private static async Task RunAsync(Func<bool, Task> stop, bool isClean) => await stop(isClean).WithoutHostPool();
}
