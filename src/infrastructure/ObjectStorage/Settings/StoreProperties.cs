using System.Globalization;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>The properties behind the prefix of the store, which is rsm.config. by default. It remembers which of them were read.</summary>
internal sealed class StoreProperties(IReadOnlyDictionary<string, string> properties, string prefix)
{
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);

    /// <summary>The full names of the properties that nothing has read.</summary>
    public IReadOnlyList<string> Unread =>
        [.. properties.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Except(_read).Order(StringComparer.Ordinal)];

    public string FullName(string name) => prefix + name;

    public string? Text(string name)
    {
        _read.Add(FullName(name));
        return properties.GetValueOrDefault(FullName(name))?.Trim() is { Length: > 0 } text ? text : null;
    }

    public string Required(string name, string meaning) =>
        Text(name) ?? throw new BrokerConfigException($"{FullName(name)} is missing: it names {meaning}.");

    public bool? Boolean(string name) => Text(name) is not { } text ? null
        : bool.TryParse(text, out bool value) ? value : throw Invalid(name, "expected true or false");

    public int? Number(string name, int least, int most = int.MaxValue) => Text(name) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most ? number
        : throw Invalid(name, $"expected a number from {least} to {most}");

    public Uri? Url(string name) => Text(name) is { } text ? ParseUrl(text, FullName(name)) : null;

    /// <summary>The message does not show the text, because a URL can hold a password or a signature.</summary>
    public static Uri ParseUrl(string text, string name) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" } ? url
        : throw new BrokerConfigException($"{name}: expected an http or https URL without a user or a query.");

    /// <summary>Refuses a switch that is set to a value which cannot be obeyed.</summary>
    public void Refuse(string name, bool value, string reason)
    {
        if (Boolean(name) == value) throw Invalid(name, reason);
    }

    /// <summary>The message shows the value, so this is not for secrets.</summary>
    public BrokerConfigException Invalid(string name, string reason) => new($"{FullName(name)}={Text(name)}: {reason}.");
}
