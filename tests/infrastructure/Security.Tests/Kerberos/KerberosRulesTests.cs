using KafkaCompatBroker.Security.Kerberos;

namespace KafkaCompatBroker.Security.Tests.Kerberos;

public sealed class KerberosRulesTests
{
    [Theory]
    [InlineData("DEFAULT", "ann@HOME", "ann")]
    [InlineData("DEFAULT", "kafka/a.example@HOME", "kafka")]
    [InlineData("DEFAULT", "ann@ABROAD", null)]
    [InlineData("DEFAULT", "a/b/c@HOME", null)]
    [InlineData("DEFAULT", @"root\/x@HOME", null)]
    [InlineData("RULE:[1:$1@$0](.*@ABROAD)s/@.*///L,DEFAULT", "Ann@ABROAD", "ann")]
    [InlineData("RULE:[1:$1@$0](.*@ABROAD)s/@.*///L,DEFAULT", "Ann@HOME", "Ann")]
    [InlineData("RULE:[1:$1@$0](.*@ABROAD)s/@.*//", "ann@ABROAD.EVIL", null)]
    [InlineData(@"RULE:[2:$1](svc\..*)s/svc\.(.*)/$1/g", "svc.mail/a@HOME", "mail")]
    [InlineData("RULE:[1:$1]s/a/o/", "banana@HOME", "bonana")]
    [InlineData("RULE:[1:$1]s/a/o/g/U", "banana@HOME", "BONONO")]
    [InlineData("RULE:[2:$2]", "ann@HOME", null)]
    [InlineData("RULE:[1:$1@$0],DEFAULT", "ann@HOME", null)]
    public void The_first_rule_for_a_principal_names_it(string rules, string principal, string? name) =>
        Assert.Equal(name, new KerberosRules(rules.Split(','), "HOME").NameOf(principal));

    [Theory]
    [InlineData("default")]
    [InlineData("RULE:[1:$2]")]
    [InlineData("RULE:[1:$1]/X")]
    [InlineData("RULE:[1:$1](*)")]
    public void Rules_that_cannot_be_read_are_refused(string rule) => Assert.Throws<FormatException>(() => new KerberosRules([rule], ""));
}
