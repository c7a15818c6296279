using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The file of login modules that java.security.auth.login.config names.</summary>
public static class JaasFile
{
    /// <summary>False also for a file that may exist, but cannot be seen.</summary>
    public static bool IsMissing(string location)
    {
        try
        {
            File.GetAttributes(PathOf(location));
            return false;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ArgumentException or FormatException)
        {
            return cause is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    /// <summary>The login module of a mechanism, or null.</summary>
    /// <param name="location">A path or a file: URL, with or without the leading = that hides Java's other files.</param>
    /// <param name="contexts">Names of contexts; the first that exists is used.</param>
    /// <param name="mechanism">Selects among the modules of the context.</param>
    /// <param name="orWithOption">A module of another mechanism with this option is preferred to none, or to one without options.</param>
    /// <exception cref="BrokerConfigException">The file cannot be read.</exception>
    internal static JaasModule? FindModule(string location, string[] contexts, string mechanism, string orWithOption)
    {
        var all = OperatorInput.Read(location, () => JaasText.ReadFile(File.ReadAllText(PathOf(location)), JavaOptions.OfProcess));
        JaasModule[] modules = [.. all[Array.Find(contexts, all.Contains) ?? contexts[^1]]];
        JaasModule? own = Merge(
            [.. modules.Where(module => module.ClassName.EndsWith(SaslMechanisms.ModuleOf(mechanism), StringComparison.Ordinal))],
            mechanism);
        return own is { Options.Count: > 0 } ? own : Array.Find(modules, module => module.Options.ContainsKey(orWithOption)) ?? own;
    }

    // Kafka looks for a user of PLAIN in every module of that class, and the first entry wins.
    private static JaasModule? Merge(JaasModule[] modules, string mechanism)
    {
        if (modules.Length < 2 || mechanism != SaslMechanisms.Plain) return modules.FirstOrDefault();
        var options = modules.SelectMany(static module => module.Options).DistinctBy(static option => option.Key);
        return modules[0] with { Options = options.ToDictionary() };
    }

    private static string PathOf(string location)
    {
        string path = JaasText.Expand(location.TrimStart('='), JavaOptions.OfProcess);
        if (!path.StartsWith("file:", StringComparison.OrdinalIgnoreCase)) return path;
        path = path["file:".Length..];
        return path.StartsWith('/') ? new Uri($"file:///{path.TrimStart('/')}").LocalPath : Uri.UnescapeDataString(path);
    }
}
