using System.Reflection;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>Implements a few members of a wide interface, such as those of a cluster. Any other call fails the test.</summary>
internal class Stub : DispatchProxy
{
    private Dictionary<string, object?> _results = [];

    /// <param name="results">By the name of a method or property. A function is called with the arguments.</param>
    public static T Of<T>(params (string Member, object? Result)[] results)
    {
        T stub = Create<T, Stub>();
        ((Stub)(object)stub!)._results = results.ToDictionary();
        return stub;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        object? result = _results[targetMethod!.Name.Replace("get_", "", StringComparison.Ordinal)];
        return result is Func<object?[], object?> call ? call(args!) : result;
    }
}
