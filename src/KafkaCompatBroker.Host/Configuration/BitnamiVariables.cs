using System.Collections;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The variables of Bitnami's image that are no properties, and the files in its configuration directory.</summary>
internal sealed partial class BitnamiVariables(IDictionary environment)
{
    public const string PropertyPrefix = "KAFKA_CFG_";
    private const string ImageDirectory = "/opt/bitnami/kafka/config/";

    /// <summary>Whether the node is described for Bitnami's image, so that its defaults apply.</summary>
    public bool IsInUse => Names.Any(name => name.StartsWith(PropertyPrefix, StringComparison.Ordinal));

    private IEnumerable<string> Names => environment.Keys.Cast<string>();

    public static bool Owns(string variable) => OwnNames().IsMatch(variable);

    /// <summary>The value of a variable, or the contents of the file that NAME_FILE names; null if it is not set or empty.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="FormatException">The file is not valid text.</exception>
    public string? this[string name] =>
        (environment[name + "_FILE"] is string { Length: > 0 } file ? ReadFile(name, file) : environment[name])
            is string { Length: > 0 } value ? value : null;

    /// <summary>A file of the configuration directory; null if it is not there.</summary>
    public string? FindFile(string name) =>
        this["KAFKA_MOUNTED_CONF_DIR"] is { } mounted && File.Exists(Path.Combine(mounted, name)) ? Path.Combine(mounted, name)
        : IsInUse && File.Exists(ImageDirectory + name) ? ImageDirectory + name : null;

    /// <summary>Points paths at mounted files, which Bitnami's image copies into its own directory, and refuses commands.</summary>
    public void Apply(Dictionary<string, string> properties, Findings findings)
    {
        foreach (var (name, path) in properties.Where(pair => pair.Value.StartsWith(ImageDirectory, StringComparison.Ordinal)).ToArray())
        {
            properties[name] = FindFile(path[ImageDirectory.Length..]) ?? path;
        }

        foreach (string name in Names.Where(name => Owns(name) && name.EndsWith("_COMMAND", StringComparison.Ordinal)).Order())
        {
            if (this[name] is not null) findings.Errors.Add($"{name}: commands in variables are not run. Set {name[..^8]} instead.");
        }
    }

    private static string ReadFile(string name, string file) =>
        StrictText.DecodeFile($"{name}_FILE={file}", File.ReadAllBytes(file)).TrimEnd('\r', '\n');

    [GeneratedRegex("^KAFKA_(?:(?:TLS_(?:TYPE|TRUSTSTORE_FILE|(?:.+_)?CLIENT_AUTH)|CERTIFICATE_PASSWORD|CLIENT_(?:USERS|PASSWORDS)"
        + "|(?:INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)|MOUNTED_CONF_DIR)(?:_FILE)?"
        + "|(?:NODE_ID|BROKER_ID|CONTROLLER_QUORUM_VOTERS)_COMMAND)$")]
    private static partial Regex OwnNames();
}
