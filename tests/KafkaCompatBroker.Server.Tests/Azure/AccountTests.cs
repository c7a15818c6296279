using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Azure.Tests.TestStores;

namespace KafkaCompatBroker.Azure.Tests;

/// <summary>Only reads settings; no store is opened.</summary>
public sealed class AccountTests
{
    private const string Public = "https://acct.blob.core.windows.net";
    private const string Url = Public + "/box";

    [Theory]
    [InlineData(Url + "/a%20b//c/", Public, "acct", "a b|c")]
    [InlineData("https://acct.z1.blob.storage.azure.net/box", "https://acct.z1.blob.storage.azure.net", "acct", "")]
    [InlineData("https://blobs.example.invalid/box/a", "https://blobs.example.invalid", null, "a")]
    [InlineData("http://127.0.0.1:1/acct/box/a", "http://127.0.0.1:1/acct", "acct", "a")]
    [InlineData("http://azurite:1/acct/box", "http://azurite:1/acct", "acct", "")]
    public void A_URL_names_the_account_the_container_and_the_prefix(string url, string endpoint, string? name, string prefix)
    {
        (AzureSettings settings, string[] folders) = AzureSettings.Read(new Uri(url), Pairs(""));

        Assert.Equal(
            (endpoint, name, "box", prefix),
            (settings.Account.Endpoint, settings.Account.Name, settings.Container, string.Join('|', folders)));
    }

    [Theory]
    [InlineData("connection.string=AccountName=acct;AccountKey=hush;EndpointSuffix=core.windows.net", "AZURE_STORAGE_KEY=else", "hush")]
    [InlineData($"connection.string=BlobEndpoint={Public}/;QueueEndpoint=q;SharedAccessSignature=sv=1&sig=a%3D", "", "sv=1&sig=a%3D")]
    [InlineData("sas.token=?sig=a", "AZURE_STORAGE_KEY=else", "sig=a")]
    [InlineData("", "AZURE_STORAGE_SAS_TOKEN=sig=a", "sig=a")]
    [InlineData("", "AZURE_STORAGE_KEY=hush", "hush")]
    [InlineData("", "AZURE_STORAGE_CONNECTION_STRING=accountname=acct;accountkey=hush", "hush")]
    [InlineData("identity=workload", "AZURE_STORAGE_KEY=else", null)]
    public void Properties_come_before_variables(string properties, string variables, string? secret)
    {
        AzureAccount account = Settings(Url, properties).AccountIn(Pairs(variables));

        Assert.Equal((Public, secret), (account.Endpoint, account.Key ?? account.SasToken));
    }

    [Theory]
    [InlineData(Public, "", "", "names no container")]
    [InlineData(Public + "/Box", "", "", "the name of a container")]
    [InlineData("https://acct.dfs.core.windows.net/box", "", "", "write .blob.")]
    [InlineData(Url, "account.name=other", "", "account.name contradicts")]
    [InlineData(Url, "container.name=other", "", "container.name contradicts")]
    [InlineData(Url, "connection.string=UseDevelopmentStorage=true", "", "connection.string contradicts")]
    [InlineData(Url, "", "AZURE_STORAGE_CONNECTION_STRING=AccountName=other;AccountKey=hush", "is for https://other.blob")]
    [InlineData(Url, "", "AZURE_STORAGE_KEY=hush AZURE_STORAGE_SAS_TOKEN=sig=hush", "Only one of")]
    [InlineData(Url, "connection.string=hush==", "", "connection.string: expected NAME=VALUE")]
    [InlineData(Url, "connection.string=AccountName=acct", "", "needs either AccountKey")]
    [InlineData(Url, $"connection.string=BlobEndpoint={Public}?sig=hush;SharedAccessSignature=sig=hush", "", "without a user or a query")]
    [InlineData(Url, "account.key=hush!", "", "account.key: expected")]
    [InlineData(Url, "account.name=AccountKey=hush", "", "the name of an account")]
    [InlineData(Url, $"sas.token={Url}?sv=1&sig=hush", "", "without a URL")]
    [InlineData(Url, "identity=hush", "", "expected managed or workload")]
    [InlineData(Url, "sas.token=sig=hush identity=managed", "", "cannot be combined")]
    [InlineData(Url, "sas=hush", "", "storage.azure.sas: a container has no such property")]
    [InlineData("https://blobs.example.invalid/box", "account.key=hush", "", "key needs storage.azure.account.name")]
    public void What_cannot_be_obeyed_is_refused_without_secrets(string url, string properties, string variables, string expected)
    {
        string message = Assert.Throws<BrokerConfigException>(() => Settings(url, properties).AccountIn(Pairs(variables))).Message;

        Assert.Contains(expected, message);
        Assert.DoesNotContain("hush", message);
    }

    [Theory]
    [InlineData(Url)]
    [InlineData("http://127.0.0.1:1/acct/box")]
    [InlineData("https://blobs.example.invalid/box")]
    public void An_endpoint_that_ends_in_the_container_is_refused(string endpoint)
    {
        RemoteStoreSettings settings = RemoteStoreSettings.Read(new ConfigResolver(Pairs(
            "remote.log.storage.manager.class.name=azure rsm.config.storage.azure.container.name=box "
            + $"rsm.config.storage.azure.endpoint.url={endpoint}")));
        Assert.Contains("remove the container", Assert.Throws<BrokerConfigException>(() => settings.CheckVariables(Pairs(""))).Message);
    }

    [Fact]
    public void A_key_on_a_line_of_its_own_is_not_repeated() => Assert.DoesNotContain(
        "hush", Assert.Throws<BrokerConfigException>(() => AzureSettings.Read(new Uri(Url), Pairs("hush+A/b=="))).Message);

    [Theory]
    [InlineData("account.key", true)]
    [InlineData("sas.token", true)]
    [InlineData("connection.string", true)]
    [InlineData("container.name", false)]
    public void Secrets_stay_on_the_node(string name, bool isSecret) =>
        Assert.Equal(isSecret, PropertyCatalog.IsSecret($"rsm.config.storage.azure.{name}", "value"));
}
