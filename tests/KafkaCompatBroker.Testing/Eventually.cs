using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Testing;

/// <summary>Waits for what other threads or processes bring about. The limit only turns a hang into a failure that says why.</summary>
public static class Eventually
{
    private const int PauseMsMax = 50;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static Task UntilAsync(Func<bool> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        UntilAsync(holds, () => what);

    /// <param name="holds">The condition.</param>
    /// <param name="state">Tells how things are when the wait is given up.</param>
    public static Task UntilAsync(Func<bool> holds, Func<string> state) =>
        UntilAsync(() => Task.FromResult(holds()), static seen => seen, _ => state());

    public static Task UntilAsync(Func<Task<bool>> holds, [CallerArgumentExpression(nameof(holds))] string what = "") =>
        UntilAsync(holds, static seen => seen, _ => what);

    /// <summary>Repeats reads and assertions about them until all hold at once: for facts that come about one after the other.</summary>
    public static Task UntilPassesAsync(Func<Task> readAndAssert) => UntilAsync<Exception?>(
        async () =>
        {
            try
            {
                await readAndAssert();
                return null;
            }
            catch (Exception failure) when (failure is KeyNotFoundException || failure.GetType().Namespace == "Xunit.Sdk")
            {
                return failure;
            }
        },
        static failure => failure is null);

    /// <summary>Asks again and again, and gives the first answer that is right.</summary>
    /// <exception cref="TimeoutException">None was; the message describes the last.</exception>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> ask, Func<T, bool> isRight, Func<T, string>? describe = null)
    {
        long started = Stopwatch.GetTimestamp();
        for (int pauseMs = 2; ; pauseMs = Math.Min(2 * pauseMs, PauseMsMax))
        {
            T seen = await ask();
            if (isRight(seen)) return seen;
            if (Stopwatch.GetElapsedTime(started) > Patience)
                throw new TimeoutException($"Gave up after {Patience.TotalSeconds} s: {describe?.Invoke(seen) ?? seen?.ToString()}");
            await Task.Delay(pauseMs);
        }
    }
}
