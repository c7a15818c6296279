using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security;

/// <summary>
/// A value that is built from the properties of a listener, and built again when its dynamic properties change. A node validates the
/// changes that it is asked for; if one that reached the metadata log in another way is unusable, the previous value stays in use,
/// and the change is tried again after a pause.
/// </summary>
internal sealed class Reconfigurable<T>
{
    private const long RetryMs = 20_000;

    private readonly ListenerProperties _properties;
    private readonly string[] _nameParts;
    private readonly Func<T> _build;
    private readonly Action<string> _warn;
    private readonly Lock _gate = new();
    private volatile Built _built;

    /// <param name="properties">The properties of the listener.</param>
    /// <param name="nameParts">The value depends on the properties whose names contain one of these.</param>
    /// <param name="build">Builds the value from the current properties.</param>
    /// <param name="warn">Logs why a change is not applied.</param>
    /// <exception cref="BrokerConfigException">The first value cannot be built.</exception>
    public Reconfigurable(ListenerProperties properties, string[] nameParts, Func<T> build, Action<string> warn)
    {
        _properties = properties;
        _nameParts = nameParts;
        _build = build;
        _warn = warn;
        _built = new Built(properties.DynamicValues(nameParts), build());
    }

    public T Current
    {
        get
        {
            Built built = _built;
            return IsOutdated(built, _properties.DynamicValues(_nameParts)) ? Rebuild() : built.Value;
        }
    }

    private bool IsOutdated(Built built, string dynamicValues) =>
        built.DynamicValues != dynamicValues || (built.RetryAtMs is { } retryAtMs && _properties.Failing.NowMs >= retryAtMs);

    private T Rebuild()
    {
        lock (_gate)
        {
            string dynamicValues = _properties.DynamicValues(_nameParts);
            try
            {
                if (IsOutdated(_built, dynamicValues)) _built = new Built(dynamicValues, _build());
            }
            catch (BrokerConfigException cause)
            {
                // The stored value is a finding already.
                string warning = $"Listener {_properties.Listener} keeps its previous security settings. {cause.Message}";
                if (_properties.Failing.ShouldLog("security settings", warning)) _warn(warning);
                _built = new Built(dynamicValues, _built.Value, _properties.Failing.NowMs + RetryMs);
            }

            return _built.Value;
        }
    }

    private sealed record Built(string DynamicValues, T Value, long? RetryAtMs = null);
}
