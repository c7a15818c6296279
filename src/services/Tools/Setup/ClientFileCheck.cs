using System.Security.Authentication;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Reads a client's file for Java or librdkafka as it is on the disk, and logs in with it.</summary>
internal static class ClientFileCheck
{
    private const string Jaas = "sasl.jaas.config";
    private const string LibrdkafkaAuthority = "ssl.ca.location";

    public static JaasModule? LoginIn(Dictionary<string, string> properties) =>
        properties.TryGetValue(Jaas, out string? text) ? JaasText.ReadModule(text) : null;

    /// <summary>Null if the file is of another user, or takes the password from elsewhere.</summary>
    public static string? PasswordIn(string file, string user) =>
        LoginIn(Read(file)) is { } login && login.Option("username") == user && login.Option("password") is { Length: > 0 } password
        && !ConfigProviders.IsVariable(password) ? password : null;

    public static bool NamesAnyOf(string file, string servers) => Read(file).GetValueOrDefault("bootstrap.servers", "")
        .Split(',', StringSplitOptions.TrimEntries).Intersect(servers.Split(',', StringSplitOptions.TrimEntries)).Any();

    /// <summary>Why the file cannot log in, or null. It is tried at this cluster, because its own servers may be of another.</summary>
    public static string? FindProblem(ToolContext context, string file, ClientFiles files)
    {
        try
        {
            Dictionary<string, string> properties = ClientProperties.Resolve(context, Read(file));

            // A listener with TLS closes the connection of a client without it, which then retries until its timeout.
            string protocol = properties.GetValueOrDefault("security.protocol", "PLAINTEXT").Trim().ToUpperInvariant();
            if (protocol != files.Protocol) return $"It has security.protocol={protocol}, but the listener needs {files.Protocol}.";
            if (properties.Remove(LibrdkafkaAuthority, out string? authority))
            {
                // The path may be meant for the application's machine.
                string tried = File.Exists(authority) ? authority : Path.Combine(Path.GetDirectoryName(file)!, files.AuthorityFile);
                if (tried != authority) context.Say($"{file} names {authority}, which is not on this machine. Trying {tried}.");
                properties["ssl.truststore.location"] = tried;
            }

            using ClusterClient client = new(ClientProperties.Settings(context, files.Servers, properties));
            _ = client.Metadata("listNodes", []);
            return null;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return $"{cause.Message.TrimEnd('.')}.{(cause is AuthenticationException ? " It may trust another CA." : "")}";
        }
    }

    /// <summary>A file of librdkafka has no escapes. Of its properties, only those of the log-in mean the same to our client.</summary>
    private static Dictionary<string, string> Read(string file)
    {
        Dictionary<string, string> plain = [];
        foreach (string line in File.ReadLines(file))
        {
            if (line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value]) plain[name] = value;
        }

        if (plain.ContainsKey(Jaas) || !plain.TryGetValue("sasl.username", out string? user)) return JavaProperties.ReadFile(file);
        return new(plain.Where(static each => each.Key is "bootstrap.servers" or "security.protocol" or LibrdkafkaAuthority))
        {
            ["sasl.mechanism"] = plain.GetValueOrDefault("sasl.mechanism") ?? plain.GetValueOrDefault("sasl.mechanisms", ""),
            [Jaas] = ClientFiles.JaasOf(user, plain.GetValueOrDefault("sasl.password", "")),
        };
    }
}
