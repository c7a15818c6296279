using System.Diagnostics;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>
/// Throws once in each round, at the first injection point that no earlier round has thrown at. Nodes have many threads, so a point is
/// recognized by its name and its callers, and not by its number. Thread-safe.
/// </summary>
/// <param name="depth">How many calling classes tell two passes of a point apart.</param>
/// <param name="isLasting">Whether every later point throws too, until that run of the node ends.</param>
internal sealed class FaultSweep(int depth, bool isLasting)
{
    private readonly Lock _lock = new();
    private volatile bool _isArmed;

    public List<string> Tried { get; } = [];

    public void BeginRound() => _isArmed = true;

    /// <summary>False if the round has passed no new point.</summary>
    public bool EndRound()
    {
        lock (_lock)
        {
            bool hasThrown = !_isArmed;
            _isArmed = false;
            return hasThrown;
        }
    }

    /// <summary>The injector for one run of a node.</summary>
    public Action<string> NewInjector()
    {
        bool isFailing = false;
        return point =>
        {
            if (!isFailing && !(_isArmed && TryTake(point))) return;
            isFailing = isLasting;
            throw new InjectedFailure(point);
        };
    }

    private static Type? Outermost(Type? type) => type?.DeclaringType is { } outer ? Outermost(outer) : type;

    private bool TryTake(string point)
    {
        string[] callers =
        [
            .. new StackTrace().GetFrames().Select(static frame => Outermost(frame.GetMethod()?.DeclaringType))
                .Where(static type => type?.Namespace?.Split('.') is ["KafkaCompatBroker", not ("Threading" or "Node"), ..])
                .Select(static type => type!.Name).Distinct(),
        ];
        string place = string.Join(" < ", [point + (callers.Contains("LocalFollower") ? " on a follower" : ""), .. callers.Take(depth)]);
        lock (_lock)
        {
            if (!_isArmed || Tried.Contains(place)) return false;
            Tried.Add(place);
            _isArmed = false;
            return true;
        }
    }
}
