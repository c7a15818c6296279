using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Tls;

public sealed class CertificateNameTests
{
    /// <summary>Names in DER, and what Java's X500Principal prints for them.</summary>
    [Theory]
    [InlineData(
        "MFcxCzAJBgNVBAYTAkRFMR0wCwYDVQQHEwRIZXJlMA4GA1UEChMHRXhhbXBsZTEWMBQGA1UECxMNRGF0YSwgU3RyZWFtczERMA8GA1UEAxMIYnJva2VyLTE=",
        "CN=broker-1,OU=Data\\, Streams,L=Here+O=Example,C=DE")]
    [InlineData(
        "MHwxEjAQBgoJkiaJk/IsZAEBEwJ1MTETMBEGCgmSJomT8ixkARkWA2NvbTEXMBUGCgmSJomT8ixkARkWB2V4YW1wbGUxCjAIBgNVBAgTAWIxCj"
        + "AIBgNVBAkTAWExIDAeBgNVBAMMF0R1a2UsIHRoZSAiZG9nIiA8eD47PSsj",
        "CN=Duke\\, the \\\"dog\\\" \\<x\\>\\;\\=\\+\\#,STREET=a,ST=b,DC=example,DC=com,UID=u1")]
    [InlineData(
        "MCIxCjAIBgNVBAMTAXgxFDASBgkqhkiG9w0BCQEWBWFAYi5j",
        "1.2.840.113549.1.9.1=#16056140622e63,CN=x")]
    [InlineData(
        "MC8xDzANBgNVBAoTBiBib3RoIDELMAkGA1UEDBMCRHIxDzANBgNVBAMMBiNsZWFkIA==",
        "CN=\\#lead\\ ,2.5.4.12=#13024472,O=\\ both\\ ")]
    [InlineData(
        "MCYxDzANBgNVBAsMBuaXpeacrDETMBEGA1UEAwwKSsO8cmdlbiDDhA==",
        "CN=Jürgen Ä,OU=日本")]
    [InlineData(
        "MDExCjAIBgNVBAMTAWMxCjAIBgNVBAQTAWIxCjAIBgNVBCoTAWExCzAJBgNVBAUTAjEy",
        "2.5.4.5=#13023132,2.5.4.42=#130161,2.5.4.4=#130162,CN=c")]
    public void Subjects_are_printed_as_java_prints_them(string der, string expected) =>
        Assert.Equal(expected, DistinguishedName.Print(Convert.FromBase64String(der)));

    [Theory]
    [InlineData("DEFAULT", "CN=ann,O=x", "CN=ann,O=x")]
    [InlineData("", "CN=ann,O=x", "CN=ann,O=x")]
    [InlineData("RULE:^CN=(.*?),O=ServiceUsers.*$/$1/, DEFAULT", "CN=ann,O=x", "CN=ann,O=x")]
    [InlineData("RULE:^CN=(.*?),O=x$/$1/U,DEFAULT", "CN=ann,O=x", "ANN")]
    [InlineData("RULE:^CN=([^,]*),O=(\\w+)$/$1@$2/L", "CN=Ann,O=X", "ann@x")]
    [InlineData("RULE:CN=(.*)/a\\/$1/", "CN=b", "a/b")]
    [InlineData("RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L", "OU=a,CN=Kafka.Example,C=DE", "kafka.example")]
    [InlineData("RULE:CN=(.*)/$1/", "CN=b,O=x,more", "b,O=x,more")]
    [InlineData("RULE:^CN=b$/$1/", "CN=c", null)]
    public void The_first_rule_for_a_subject_names_it(string rules, string subject, string? expected) =>
        Assert.Equal(expected, new PrincipalRules(rules).NameOf(subject));

    [Theory]
    [InlineData("DEFAULTS")]
    [InlineData("CN=(.*)/$1/")]
    [InlineData("RULE:CN=(.*)/$1")]
    [InlineData("RULE:CN=(.*/$1/")]
    [InlineData("RULE:CN=(.*)/$1/X")]
    public void Rules_that_cannot_be_read_are_refused(string rules) => Assert.Throws<FormatException>(() => new PrincipalRules(rules));
}
