using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// Bitnami's variables for users, as JAAS entries and as SCRAM credentials of a new cluster. Its default password is never used.
/// </summary>
internal sealed class BitnamiUsers(BitnamiVariables variables, Dictionary<string, string> properties)
{
    private const string Mechanisms = "sasl.enabled.mechanisms";
    private const string ControllerMechanism = "sasl.mechanism.controller.protocol";
    private const string Modules = "org.apache.kafka.common.security.";

    private readonly string[] _passwords = Split(variables["KAFKA_CLIENT_PASSWORDS"]);
    private readonly string[] _names =
        Split(variables["KAFKA_CLIENT_USERS"] ?? (variables["KAFKA_CLIENT_PASSWORDS"] is null ? null : "user"));

    private readonly User? _broker = Read(variables, "KAFKA_INTER_BROKER", "user");
    private readonly User? _controller = Read(variables, "KAFKA_CONTROLLER", "controller_user");

    private IEnumerable<User> Clients => _names.Zip(_passwords, (name, password) => new User(name, password));

    private string[] Listeners =>
        ListenerNames.Of(properties).Where(pair => pair.Value.StartsWith("SASL_", StringComparison.Ordinal)).ToArray(pair => pair.Key);

    /// <summary>Adds the JAAS entries that the properties lack.</summary>
    public void Apply(Findings findings)
    {
        if (Listeners.Length == 0) return;
        string? file = variables.FindFile("kafka_jaas.conf");
        if (file is not null) properties.TryAdd(JavaOptions.JaasFile, file);
        if (_names.Length != _passwords.Length)
        {
            findings.Errors.Add("KAFKA_CLIENT_PASSWORDS needs a password for each user in KAFKA_CLIENT_USERS; there is no default.");
            return;
        }

        bool hasUsers = _names.Length > 0 || _broker is not null || _controller is not null;
        if (hasUsers || file is not null) properties.TryAdd(Mechanisms, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        if (properties.TryGetValue(JavaOptions.JaasFile, out string? named))
        {
            // Bitnami's image writes that file from the variables. A mechanism for which they have no entry still needs it.
            if (!hasUsers || !JaasFile.IsMissing(named)) return;
            findings.Warnings.Add($"The JAAS file {named} is missing, so the users come from KAFKA_CLIENT_USERS and similar variables");
        }

        if (hasUsers)
        {
            foreach (string listener in Listeners) AddEntries(listener, findings);
        }
        else if (variables.IsInUse && !properties.Keys.Any(name => name.EndsWith("sasl.jaas.config", StringComparison.Ordinal)))
        {
            findings.Errors.Add("A SASL listener needs KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS; there is no default password.");
        }
    }

    /// <summary>Values for --add-scram. They are salted here, because that option cannot carry every password.</summary>
    public IEnumerable<string> ScramCredentials()
    {
        const int Iterations = 4096, SaltBytes = 24;
        if (Listeners.Length == 0) yield break;
        IEnumerable<(string Mechanism, User? User)> wanted =
        [
            (properties.GetValueOrDefault(ControllerMechanism, ""), _controller),
            (properties.GetValueOrDefault("sasl.mechanism.inter.broker.protocol", ""), _broker),
            .. Listeners.SelectMany(MechanismsOf).Concat(ListenerNames.Items(properties, Mechanisms))
                .SelectMany(mechanism => Clients.Select(user => (mechanism, (User?)user))),
        ];
        foreach (var (mechanism, user) in wanted.DistinctBy(pair => (pair.Mechanism, pair.User?.Name)))
        {
            if (user is null || ScramHash.Of(mechanism) is not { } hash) continue;
            byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
            yield return $"{mechanism}=[name={user.Name},iterations={Iterations},salt={Convert.ToBase64String(salt)},"
                + $"saltedpassword={Convert.ToBase64String(hash.Salt(user.Password, salt, Iterations))}]";
        }
    }

    private static string[] Split(string? list) => (list ?? "").Split([',', ';', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static User? Read(BitnamiVariables variables, string prefix, string defaultName) =>
        variables[prefix + "_PASSWORD"] is { } password ? new User(variables[prefix + "_USER"] ?? defaultName, password) : null;

    private static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

    private static string? Entry(string mechanism, User? own, IEnumerable<User> accepted)
    {
        string credentials = own is null ? "" : $" username={Quoted(own.Name)} password={Quoted(own.Password)}";
        if (ScramHash.Of(mechanism) is not null) return $"{Modules}scram.ScramLoginModule required{credentials};";
        string users = string.Concat(
            accepted.Append(own).OfType<User>().Select(user => $" {Quoted("user_" + user.Name)}={Quoted(user.Password)}"));
        return mechanism == "PLAIN" ? $"{Modules}plain.PlainLoginModule required{credentials}{users};" : null;
    }

    private string[] MechanismsOf(string listener) =>
        ListenerNames.Items(properties, $"{ListenerNames.Prefix}{listener}.{Mechanisms}") is { Length: > 0 } own
            ? own : ListenerNames.Items(properties, Mechanisms);

    private void AddEntries(string listener, Findings findings)
    {
        string prefix = $"{ListenerNames.Prefix}{listener}.";
        bool isController = ListenerNames.Items(properties, "controller.listener.names")
            .Contains(listener, StringComparer.OrdinalIgnoreCase);
        string? interBroker = properties.GetValueOrDefault("inter.broker.listener.name")
            ?? properties.GetValueOrDefault("security.inter.broker.protocol");
        User? own = isController ? _controller : listener.Equals(interBroker, StringComparison.OrdinalIgnoreCase) ? _broker : null;
        if (isController && properties.TryGetValue(ControllerMechanism, out string? only)) properties.TryAdd(prefix + Mechanisms, only);
        foreach (string mechanism in MechanismsOf(listener))
        {
            if (Entry(mechanism, own, isController ? [] : Clients) is { } entry
                && properties.TryAdd($"{prefix}{mechanism.ToLowerInvariant()}.sasl.jaas.config", entry) && isController && own is null)
            {
                findings.Errors.Add("A SASL listener for controllers needs KAFKA_CONTROLLER_PASSWORD; there is no default password.");
                return;
            }
        }
    }

    private sealed record User(string Name, string Password);
}
