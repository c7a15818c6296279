using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// A node's dynamic configs as its listeners use them: trimmed, and with config provider variables resolved. The metadata log and
/// DescribeConfigs keep the variables. Only providers from the node's static configuration are used, and only for stores and secrets, whose
/// values no client can read back. Thread-safe.
/// </summary>
/// <param name="staticConfigs">The node's own properties, which name the providers.</param>
/// <param name="time">Decides when the providers are read again.</param>
/// <param name="warn">Called with the reason when a value can no longer be read.</param>
public sealed class ProvidedConfigs(IReadOnlyDictionary<string, string> staticConfigs, TimeProvider time, Action<string> warn)
{
    // Renewed files take effect automatically, but a burst of connections does not read them once per connection.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1);
    private static readonly string[] Suffixes = [".password", ".keystore.key", ".chain", ".certificates", ".location", ".jaas.config"];

    private readonly RepeatedFailures _failures = new(time);
    private volatile Resolved? _last;

    /// <summary>
    /// The effective values. If a provider fails, the last good values stay; if there are none, the static properties apply.
    /// </summary>
    public DynamicBrokerConfigs Current(DynamicBrokerConfigs dynamic)
    {
        Resolved? last = _last;
        bool isSame = last is not null
            && ReferenceEquals(last.Source.OfBroker, dynamic.OfBroker) && ReferenceEquals(last.Source.OfCluster, dynamic.OfCluster);
        if (isSame && (last!.Timestamp is not { } timestamp || time.GetElapsedTime(timestamp) < RefreshInterval)) return last.Values;

        List<Problem> problems = [];
        DynamicBrokerConfigs values = new(
            Resolve(dynamic.OfBroker, last?.Values.OfBroker, problems), Resolve(dynamic.OfCluster, last?.Values.OfCluster, problems));
        foreach (Problem problem in problems.Where(each => _failures.ShouldLog(each.Property, each.Text))) warn(problem.Text);
        bool hasVariables = dynamic.OfBroker.Values.Concat(dynamic.OfCluster.Values).Any(HasVariable);
        _last = new Resolved(dynamic, values, hasVariables ? time.GetTimestamp() : null);
        return values;
    }

    /// <summary>Whether the stored value of a broker's dynamic config names a config provider.</summary>
    public bool IsProvided(string name, DynamicBrokerConfigs dynamic) =>
        dynamic.OfBroker.TryGetValue(name, out string? text) && HasVariable(text);

    /// <summary>Validates a change with the values that the providers have now.</summary>
    /// <param name="changed">All dynamic properties after the change.</param>
    /// <param name="names">The properties that it sets.</param>
    /// <param name="findProblem">Validates the resolved properties.</param>
    /// <returns>Null if the change is good; otherwise the reason, without any value that came from a provider.</returns>
    public string? FindProblem(DynamicBrokerConfigs changed, IReadOnlyList<string> names, Func<DynamicBrokerConfigs, string?> findProblem)
    {
        KeyValuePair<string, string>[] variables = [.. changed.OfCluster.Concat(changed.OfBroker).Where(pair => HasVariable(pair.Value))];
        if (variables.Select(pair => pair.Key).Intersect(names).FirstOrDefault(name => !TakesVariables(name)) is { } other)
        {
            return $"{other}: in a dynamic change, config providers may supply only keystores, truststores, passwords and JAAS entries";
        }

        List<Problem> problems = [];
        DynamicBrokerConfigs values = new(Resolve(changed.OfBroker, null, problems), Resolve(changed.OfCluster, null, problems));
        string? problem = problems.Find(each => names.Contains(each.Property))?.Text ?? findProblem(values);
        if (problem is null && _last is { Timestamp: not null } last) _last = last with { Source = DynamicBrokerConfigs.None };
        foreach ((string name, string variable) in variables)
        {
            if ((values.OfBroker.GetValueOrDefault(name) ?? values.OfCluster.GetValueOrDefault(name)) is { Length: > 0 } value
                && problem is not null && problem.Contains(value, StringComparison.Ordinal))
            {
                return $"{name}={variable}: the value from the config provider cannot be used";
            }
        }

        return problem;
    }

    private static bool TakesVariables(string name) => Suffixes.Any(suffix => name.EndsWith(suffix, StringComparison.Ordinal));

    private bool HasVariable(string text) => ConfigProviders.HasVariable(text, staticConfigs);

    private Dictionary<string, string> Resolve(
        IReadOnlyDictionary<string, string> configs, IReadOnlyDictionary<string, string>? lastGood, List<Problem> problems)
    {
        Dictionary<string, string> values = new(StringComparer.Ordinal);
        foreach ((string name, string text) in configs)
        {
            try
            {
                values[name] = ConfigText.Trim(TakesVariables(name) && HasVariable(text)
                    ? ConfigProviders.ResolveAll(text, staticConfigs, Environment.GetEnvironmentVariables()) : text);
            }
            catch (BrokerConfigException cause)
            {
                problems.Add(new(name, $"{name}: {cause.Message}"));
                if (lastGood?.GetValueOrDefault(name) is { } before) values[name] = before;
            }
        }

        return values;
    }

    private sealed record Problem(string Property, string Text);

    private sealed record Resolved(DynamicBrokerConfigs Source, DynamicBrokerConfigs Values, long? Timestamp);
}
