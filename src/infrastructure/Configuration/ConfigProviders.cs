using System.Collections;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// Substitutes external values into a node's properties, as Kafka's config providers do: <c>${NAME:PATH:KEY}</c> is resolved by the
/// providers in config.providers. A variable for which the provider has no value is left unchanged.
/// </summary>
public static class ConfigProviders
{
    private const string Names = "config.providers";
    private const string Package = "org.apache.kafka.common.config.provider.";
    private const string Variable = @"\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}";

    /// <summary>Whether a property describes a provider.</summary>
    public static bool Owns(string property) => property.StartsWith(Names + ".", StringComparison.Ordinal);

    /// <exception cref="BrokerConfigException">A provider does not exist or cannot read the requested value.</exception>
    public static Dictionary<string, string> Resolve(IReadOnlyDictionary<string, string> properties, IDictionary environment)
    {
        var resolved = new Dictionary<string, string>(properties, StringComparer.Ordinal);
        var providers = Providers(properties, environment);
        if (providers.Count == 0)
        {
            return resolved;
        }

        foreach (var (name, text) in properties)
        {
            resolved[name] = Regex.Replace(text, Variable, found =>
                providers.TryGetValue(found.Groups[1].Value, out var provider)
                    ? provider(found.Groups[2].Value, found.Groups[3].Value) ?? found.Value : found.Value);
        }

        return resolved;
    }

    public static bool IsVariable(string? text) => text?.Trim() is ['$', '{', .. var name, '}'] && name.Contains(':');

    /// <summary>Whether a provider may replace a part of a value. For callers that do not know the node's providers.</summary>
    public static bool MayHaveVariable(string? text) => text?.Contains("${", StringComparison.Ordinal) == true;

    /// <summary>Whether a value has a variable of one of the providers that the properties name.</summary>
    internal static bool HasVariable(string text, IReadOnlyDictionary<string, string> properties) =>
        MayHaveVariable(text) && properties.GetValueOrDefault(Names, "").Split(',', StringSplitOptions.TrimEntries)
            .Any(name => name.Length > 0 && text.Contains($"${{{name}:", StringComparison.Ordinal));

    /// <summary>Resolves one value with the providers that the properties name.</summary>
    /// <exception cref="BrokerConfigException">A provider fails or has no value; a variable must not become a password.</exception>
    internal static string ResolveAll(string text, IReadOnlyDictionary<string, string> properties, IDictionary environment)
    {
        var providers = Providers(properties, environment);
        return Regex.Replace(text, Variable, found => !providers.TryGetValue(found.Groups[1].Value, out var provider) ? found.Value
            : provider(found.Groups[2].Value, found.Groups[3].Value)
                ?? throw new BrokerConfigException($"the config provider has no value for {found.Value}"));
    }

    private static Dictionary<string, Func<string, string, string?>> Providers(
        IReadOnlyDictionary<string, string> properties, IDictionary environment)
    {
        var providers = new Dictionary<string, Func<string, string, string?>>(StringComparer.Ordinal);
        foreach (var name in properties.GetValueOrDefault(Names, "").Split(',', StringSplitOptions.TrimEntries))
        {
            var classProperty = $"{Names}.{name}.class";
            if (properties.TryGetValue(classProperty, out var className))
            {
                string? Parameter(string parameter) => properties.GetValueOrDefault($"{Names}.{name}.param.{parameter}");
                providers[name] = className.Trim() switch
                {
                    Package + "EnvVarConfigProvider" => FromEnvironment(environment, Parameter("allowlist.pattern")),
                    Package + "FileConfigProvider" => FromFile(AllowedPaths(Parameter("allowed.paths"))),
                    Package + "DirectoryConfigProvider" => FromDirectory(AllowedPaths(Parameter("allowed.paths"))),
                    _ => throw new BrokerConfigException(
                        $"Invalid value {className} for configuration {classProperty}: Could not load config provider class or one of its "
                        + "dependencies"),
                };
            }
        }

        return providers;
    }

    private static Func<string, string, string?> FromEnvironment(IDictionary environment, string? allowed)
    {
        Regex names;
        try
        {
            names = new Regex($"^(?:{allowed ?? ".*"})$", RegexOptions.CultureInvariant);
        }
        catch (ArgumentException cause)
        {
            throw new BrokerConfigException($"allowlist.pattern={allowed}: {cause.Message}");
        }

        return (path, key) => path.Length > 0
            ? throw new BrokerConfigException($"Path is not supported for EnvVarConfigProvider, invalid value '{path}'")
            : names.IsMatch(key) ? environment[key] as string : null;
    }

    private static Func<string, string, string?> FromFile(string[]? allowed) => (path, key) =>
    {
        if (path.Length == 0 || !IsAllowed(path, allowed))
        {
            return null;
        }

        try
        {
            return ParseSecrets(StrictText.DecodeFile(name: null, File.ReadAllBytes(path))).GetValueOrDefault(key);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new BrokerConfigException($"Could not read properties from file {path}: {cause.Message}");
        }
    };

    private static Func<string, string, string?> FromDirectory(string[]? allowed) => (path, key) =>
    {
        if (path.Length == 0 || !IsAllowed(path, allowed) || Path.GetFileName(key) != key || !File.Exists(Path.Combine(path, key)))
        {
            return null;
        }

        try
        {
            return StrictText.DecodeFile(name: null, File.ReadAllBytes(Path.Combine(path, key)));
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new BrokerConfigException($"Could not read file {Path.Combine(path, key)} for property {key}: {cause.Message}");
        }
    };

    // The parser's own message repeats the value, and this one may be sent to a client.
    private static Dictionary<string, string> ParseSecrets(string text)
    {
        try
        {
            return JavaProperties.Parse(text);
        }
        catch (FormatException)
        {
            int start = Regex.Match(text, @"^(?![ \t]*[#!])([^\\\n]|\\.)*?\\u(?![0-9A-Fa-f]{4})", RegexOptions.Multiline).Index;
            throw new FormatException($"in line {text.AsSpan(0, start).Count('\n') + 1}, \\u is not followed by four hexadecimal digits");
        }
    }

    private static string[]? AllowedPaths(string? text)
    {
        string[] paths = (text ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return paths.FirstOrDefault(static path => !Path.Exists(path)) is { } missing
            ? throw new BrokerConfigException($"Path {missing} does not exist")
            : paths.Length == 0 ? null : paths.ToArray(Path.GetFullPath);
    }

    private static bool IsAllowed(string path, string[]? allowed)
    {
        var full = Path.GetFullPath(path);
        return allowed is null || allowed.Any(name =>
            full == name || full.StartsWith(
                Path.TrimEndingDirectorySeparator(name) + Path.DirectorySeparatorChar, StringComparison.Ordinal));
    }
}
