using KafkaCompatBroker.Metadata.Configs;
using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>What users of the console may do, in addition to the limits of their ACLs.</summary>
public enum ConsoleMode
{
    /// <summary>Authenticated users and users on this machine may make changes; all others have read-only access.</summary>
    Auto,
    Off,
    Read,
    Full,
}

/// <summary>The properties of the console and of the endpoints that serve it.</summary>
/// <param name="Mode">console.mode</param>
/// <param name="Listener">
/// console.listener.name: the listener that the console connects to as a client; null lets the console choose.
/// </param>
/// <param name="Hosts">console.hosts: additional host names that browsers use for the node.</param>
/// <param name="IsOnKafkaListeners">http.on.kafka.listeners</param>
/// <param name="HasTls">http.ssl.enable</param>
public sealed record ConsoleConfig(ConsoleMode Mode, string? Listener, IReadOnlyList<string> Hosts, bool IsOnKafkaListeners, bool HasTls)
{
    public static readonly AddedProperty<ConsoleMode> ModeProperty = new(
        "console.mode", Choice<ConsoleMode>,
        "`auto` allows changes by users who are logged in or whose browser is on this machine; `read` makes the console read-only; "
        + "`full` allows changes, shows messages and accepts unencrypted logins from anywhere; `off` disables the console. If the "
        + "console has a login, `full` still requires it")
    { Default = "auto" };

    public static readonly AddedProperty<string?> ListenerProperty = new(
        "console.listener.name", static text => text.ToUpperInvariant(),
        "The listener that the console connects to as a client. A listener without authentication gives everyone access as "
        + "`User:ANONYMOUS`; `HTTP` makes users log in with client certificates")
    { DefaultNote = "chosen by the node" };

    public static readonly AddedProperty<string[]?> HostsProperty = new(
        "console.hosts", static text => Items(text.ToLowerInvariant()),
        "Additional host names that browsers use to reach the node, separated by commas. IP addresses, `localhost`, the machine's "
        + "name and the hosts of its listeners are always accepted")
    { Scope = PropertyScope.Local };

    private static readonly AddedProperty<bool> Tls = new(
        "http.ssl.enable", Flag,
        "Use HTTPS on `http.listener`, including for metrics and health checks. Configure TLS with `ssl.*` or "
        + "`listener.name.http.ssl.*`")
    { Default = "false" };

    private static readonly AddedProperty<bool> Sharing = new(
        "http.on.kafka.listeners", Flag, "Serve HTTP on the broker's plaintext listeners too, for setups that publish only port 9092")
    { Default = "false" };

    public static IReadOnlyList<AddedProperty> Properties { get; } =
        [Tls, Sharing, ModeProperty, ListenerProperty, HostsProperty, .. SignOnConfig.Properties];

    /// <summary>Null if single sign-on is off.</summary>
    public SignOnConfig? SignOn { get; init; }

    internal static ConsoleConfig Read(IReadOnlyDictionary<string, string> properties)
    {
        string[] hosts = HostsProperty.Read(properties) ?? [];
        if (SignOnConfig.UrlProperty.Read(properties) is { } url) hosts = [.. hosts, url.IdnHost];
        return new(ModeProperty.Read(properties), ListenerProperty.Read(properties), hosts, Sharing.Read(properties), Tls.Read(properties))
        {
            SignOn = SignOnConfig.Read(properties),
        };
    }
}
