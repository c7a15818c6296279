using System.Collections;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>The kind of Entra ID identity that the properties demand.</summary>
public enum AzureIdentityKind
{
    /// <summary>The one that the variables of the process announce. The metadata address of a virtual machine is not asked.</summary>
    Announced,
    Managed,
    Workload,
}

/// <summary>The settings of a container in Azure Blob Storage, under the names of Aiven's plugin.</summary>
public sealed class AzureSettings() : BucketSettings(BlockBytesDefault)
{
    public const string IdentityName = "storage.azure.identity";
    public const int BlockBytesLeast = 100 * 1024;

    private const int BlockBytesDefault = 25 * 1024 * 1024;
    private const string ContainerName = "storage.azure.container.name";
    private const string AccountName = "storage.azure.account.name";
    private const string KeyName = "storage.azure.account.key";
    private const string SasTokenName = "storage.azure.sas.token";
    private const string EndpointName = "storage.azure.endpoint.url";
    private const string ConnectionStringName = "storage.azure.connection.string";
    private const string ClientIdName = "storage.azure.client.id";

    // Those of Azure's command line.
    private const string ConnectionStringVariable = "AZURE_STORAGE_CONNECTION_STRING";
    private const string SasTokenVariable = "AZURE_STORAGE_SAS_TOKEN";
    private const string KeyVariable = "AZURE_STORAGE_KEY";

    public required AzureAccount Account { get; init; }

    public required string Container { get; init; }

    public AzureIdentityKind Identity { get; init; }

    /// <summary>Of the identity. Null leaves it to AZURE_CLIENT_ID.</summary>
    public string? ClientId { get; init; }

    internal override (int Bytes, string Advice)? ProbedParts =>
        (BlockBytesLeast, "This was an upload in blocks, which replaces a blob and needs the permission to write.");

    /// <summary>Reads the URL of a container, which may go on with a prefix, and storage.* properties that stand alone.</summary>
    /// <exception cref="BrokerConfigException">A property is unknown or invalid, or contradicts the URL.</exception>
    public static (AzureSettings Settings, string[] Prefix) Read(Uri url, IReadOnlyDictionary<string, string> storage) => ReadAll(
        storage,
        "a container",
        properties =>
        {
            AzureAccount given = ReadAccount(properties);
            ContainerUrl parts = ContainerUrl.Parse(url, given.GivenEndpoint);
            string endpointName = properties.Text(EndpointName) is null ? ConnectionStringName : EndpointName;
            string? contradicted = (given.GivenEndpoint ?? parts.Endpoint) != parts.Endpoint ? endpointName
                : (given.Name ?? parts.Account) != (parts.Account ?? given.Name) ? AccountName
                : (properties.Text(ContainerName) ?? parts.Container) != parts.Container ? ContainerName : null;
            if (contradicted is not null) throw new BrokerConfigException($"{contradicted} contradicts {url}. Correct one of them.");
            AzureAccount account = new(new Uri(parts.Endpoint), given.Name ?? parts.Account, given.Key, given.SasToken);
            return (Read(properties, account, CheckContainer(parts.Container, $"{url}")), parts.Prefix);
        });

    /// <summary>The account, with the secret of a variable if the properties name neither a secret nor an identity.</summary>
    /// <exception cref="BrokerConfigException">Its endpoint is unknown, or a variable is invalid.</exception>
    public AzureAccount AccountIn(IDictionary environment)
    {
        AzureAccount account = Account.HasSecret || Identity != AzureIdentityKind.Announced || ClientId is not null
            ? Account : WithSecretOf(environment);
        if (account.Endpoint is null)
        {
            throw new BrokerConfigException($"Azure needs an account: set {AccountName}, {EndpointName} or {ConnectionStringName}.");
        }

        // With the container in the endpoint, the blobs would get its name as a prefix, and correcting that would strand them.
        Uri endpoint = new(account.Endpoint);
        string[] path = endpoint.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries);
        bool hasAccountInHost = endpoint.Host.Contains(".blob.", StringComparison.Ordinal);
        if (path.Length > 1 || (path is [var only] && (hasAccountInHost || (only == Container && only != account.Name))))
        {
            throw new BrokerConfigException($"The endpoint {account.Endpoint} must name only the account: remove the container from it.");
        }

        return account is { Key: not null, Name: null }
            ? throw new BrokerConfigException($"An account's key needs {AccountName}.") : account;
    }

    internal static AzureSettings Read(StoreProperties properties)
    {
        string container = properties.Required(ContainerName, "the container for remote segments");
        return Read(properties, ReadAccount(properties), CheckContainer(container, properties.FullName(ContainerName)));
    }

    private static AzureSettings Read(StoreProperties properties, AzureAccount account, string container)
    {
        string[] proxy = ["storage.proxy.host", "storage.proxy.port", "storage.proxy.username", "storage.proxy.password"];
        if (Array.Find(proxy, name => properties.Text(name) is not null) is { } refused)
        {
            throw new BrokerConfigException($"{properties.FullName(refused)} is not supported: use the variable HTTPS_PROXY.");
        }

        return new()
        {
            Account = account,
            Container = container,
            ClientId = properties.Text(ClientIdName),
            PartBytes = properties.Number("storage.azure.upload.block.size", BlockBytesLeast) ?? BlockBytesDefault,
            Identity = properties.Text(IdentityName) switch
            {
                null => AzureIdentityKind.Announced,
                "managed" => AzureIdentityKind.Managed,
                "workload" => AzureIdentityKind.Workload,
                _ => throw new BrokerConfigException($"{properties.FullName(IdentityName)}: expected managed or workload."),
            },
        };
    }

    private static AzureAccount ReadAccount(StoreProperties properties)
    {
        Exclude(ConnectionStringName, AccountName, EndpointName, KeyName, SasTokenName, IdentityName, ClientIdName);
        Exclude(KeyName, SasTokenName, IdentityName, ClientIdName);
        Exclude(SasTokenName, IdentityName, ClientIdName);
        if (properties.Text(ConnectionStringName) is { } text) return AzureAccount.Parse(text, properties.FullName(ConnectionStringName));
        return new(
            properties.Url(EndpointName),
            AzureAccount.CheckName(properties.Text(AccountName), properties.FullName(AccountName)),
            AzureAccount.CheckKey(properties.Text(KeyName), properties.FullName(KeyName)),
            AzureAccount.CheckSasToken(properties.Text(SasTokenName), properties.FullName(SasTokenName)));

        void Exclude(string name, params string[] others)
        {
            if (properties.Text(name) is null || Array.Find(others, other => properties.Text(other) is not null) is not { } other) return;
            throw new BrokerConfigException($"{properties.FullName(name)} cannot be combined with {properties.FullName(other)}.");
        }
    }

    private static string CheckContainer(string name, string source) =>
        name.Length is >= 3 and <= 63 && name.Split('-').All(static word => word != "" && word.All(AzureAccount.IsLowerOrDigit)) ? name
        : throw new BrokerConfigException($"{source}: the name of a container has 3 to 63 lowercase letters, digits and single hyphens.");

    private AzureAccount WithSecretOf(IDictionary environment)
    {
        string? Variable(string name) => (environment[name] as string)?.Trim() is { Length: > 0 } value ? value : null;
        if (Array.FindAll([ConnectionStringVariable, SasTokenVariable, KeyVariable], name => Variable(name) is not null) is [_, _, ..] set)
        {
            throw new BrokerConfigException($"Only one of {string.Join(" and ", set)} may be set.");
        }

        if (Variable(ConnectionStringVariable) is not { } text)
        {
            return new(
                Account.Endpoint is { } url ? new Uri(url) : null, Account.Name, AzureAccount.CheckKey(Variable(KeyVariable), KeyVariable),
                AzureAccount.CheckSasToken(Variable(SasTokenVariable), SasTokenVariable));
        }

        AzureAccount account = AzureAccount.Parse(text, ConnectionStringVariable);
        return (Account.Endpoint ?? account.Endpoint) == account.Endpoint ? account : throw new BrokerConfigException(
            $"{ConnectionStringVariable} is for {account.Endpoint}, and the container is at {Account.Endpoint}. Correct one of them.");
    }
}
