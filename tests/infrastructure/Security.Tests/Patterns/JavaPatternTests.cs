using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Patterns;

public sealed class JavaPatternTests
{
    /// <summary>The expected names are those that Kafka 4.4 gives; null where it gives none.</summary>
    [Theory]
    [InlineData(@"RULE:CN=(?<user>[a-z]+),.*/${user}/", "CN=alice,O=Shop", "alice")]
    [InlineData(@"RULE:CN=(?<user>\w+),O=(\w+)/$1@$2/", "CN=alice,O=Shop", "alice@Shop")]
    [InlineData(@"RULE:CN=(\p{Alnum}++),.*/$1/", "CN=alice,O=Shop", "alice")]
    [InlineData(@"RULE:CN=(\w++)e,.*/$1/", "CN=alice,O=Shop", null)]
    [InlineData(@"RULE:CN=(\w+)/$1/", "CN=jürgen", null)]
    [InlineData(@"RULE:(?U)CN=(\w+)/$1/", "CN=jürgen", "jürgen")]
    [InlineData(@"RULE:CN=(\p{L}+)/$1/U", "CN=straße", "STRASSE")]
    [InlineData(@"RULE:CN=(\p{IsAlphabetic}\p{javaLowerCase}*)/$1/", "CN=Ärger", "Ärger")]
    [InlineData(@"RULE:CN=(\d+)/$1/", "CN=١٢", null)]
    [InlineData(@"RULE:CN=([a-z&&[^b]]+)/$1/", "CN=abc", null)]
    [InlineData(@"RULE:CN=([a-z&&[^b]]+)/$1/", "CN=acd", "acd")]
    [InlineData(@"RULE:CN=([a-c[x-z]]+)/$1/", "CN=axz", "axz")]
    [InlineData(@"RULE:CN=([^a[b]]+)/$1/", "CN=b", null)]
    [InlineData(@"RULE:CN=([a-z-[b]]+)/$1/", "CN=a-b", "a-b")]
    [InlineData(@"RULE:CN=([]\w.-]+)/$1/", "CN=a].-", "a].-")]
    [InlineData(@"RULE:CN=([[:alpha:]]+)/$1/", "CN=ann", null)]
    [InlineData(@"RULE:CN=\Qa.b*\E(.*)/$1/", "CN=a.b*c", "c")]
    [InlineData(@"RULE:CN=\Qa.b\E(.*)/$1/", "CN=axbc", null)]
    [InlineData(@"RULE:(?i)cn=(kafka)/$1/", "CN=KAFKA", "KAFKA")]
    [InlineData(@"RULE:(?i)cn=(ä)/$1/", "CN=Ä", null)]
    [InlineData(@"RULE:(?iu)cn=(ä)/$1/", "CN=Ä", "Ä")]
    [InlineData(@"RULE:((?i)cn)=([^a]+)/$2/", "CN=A", "A")]
    [InlineData(@"RULE:(?i)CN=([^a]+)/$1/", "CN=A", null)]
    [InlineData(@"RULE:(?x) CN = ( [a-z ]+ ) # the user/$1/", "CN=ann", "ann")]
    [InlineData(@"RULE:CN=(\h\x{41}\0101\u0041\H)/$1/", "CN= AAAB", " AAAB")]
    [InlineData(@"RULE:CN=(a)(b)(c)(d)(e)(f)(g)(h)(i)(j)/$10$11/", "CN=abcdefghij", "ja1")]
    [InlineData(@"RULE:CN=(.*)/$1@$4/", "CN=ann", "ann@$4")]
    [InlineData(@"RULE:CN=(.*)/\$1$0/", "CN=ann", "$1CN=ann")]
    [InlineData(@"RULE:CN=(.*)/${nobody}/", "CN=ann", null)]
    [InlineData(@"RULE:CN=(.*)/$1$/", "CN=ann", null)]
    [InlineData(@"RULE:CN=ann/$1/", "CN=ann", null)]
    [InlineData(@"RULE:.*/everybody/", "CN=ann", "everybodyeverybody")]
    [InlineData(@"RULE:CN=(.*?),.*?/$1/", "CN=ann,O=x", "annO=x")]
    [InlineData(@"RULE:CN=(?<a>.)\k<a>\1/$1/", "CN=xxx", "x")]
    [InlineData(@"RULE:CN=(.)/$1/", "CN=😀", "😀")]
    [InlineData(@"RULE:.*\bO=(\w{2,3}?)\B.*/$1/", "CN=a,O=shop", "sh")]
    [InlineData(@"RULE:^CN=(.*)$/$1/L", "CN=İlker", "i\u0307lker")]
    [InlineData(@"RULE:CN=a\_b\@(.*)/$1/", "CN=a_b@c", "c")]
    public void A_rule_gives_the_principal_that_kafka_gives(string rule, string subject, string? expected) =>
        Assert.Equal(expected, new PrincipalRules(rule).NameOf(subject));

    [Theory]
    [InlineData(@"RULE:CN=(\p{IsLatin}+)/$1/", @"\p{IsLatin} is not supported")]
    [InlineData(@"RULE:CN=(\X)/$1/", @"\X is not supported")]
    [InlineData(@"RULE:CN=(?'user'.*)/$1/", "unknown flag")]
    [InlineData(@"RULE:CN=a)(b/x/", "closes no group")]
    [InlineData(@"RULE:CN=[z-a]/x/", "backwards")]
    public void A_pattern_without_a_translation_is_refused_by_name(string rule, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => new PrincipalRules(rule)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(@"RULE:[1:$1@$0](\p{Lower}++@HOME)s/(?<user>.*)@.*/${user}/", "ann@HOME", "ann")]
    [InlineData(@"RULE:[1:$1](\w+)", "jürgen@HOME", null)]
    [InlineData(@"RULE:[1:$1]s/a/$2/,DEFAULT", "ann@HOME", null)]
    public void Kerberos_rules_use_the_same_patterns(string rules, string principal, string? expected) =>
        Assert.Equal(expected, new KerberosRules(rules.Split(','), "HOME").NameOf(principal));
}
