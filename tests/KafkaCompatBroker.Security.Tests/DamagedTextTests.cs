using System.Buffers.Text;
using System.Text;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests;

/// <summary>Good input, damaged at random: what operators write is read or refused as such, what clients send never throws.</summary>
public sealed class DamagedTextTests
{
    private const int Rounds = 3_000;

    private static readonly string[] Splinters =
        [.. "\\\"'/*$()[]{}=;,.:@\0\u0001\n\u00ff9".Select(static letter => letter.ToString()), "\\ud800", "1e999", "null"];

    [Fact]
    public void Jaas_files() => Damage(
        "KafkaServer { /* c */ a.B required x=\"a\\\"b\" y='${c}' z=d; // e\n a.C optional; };",
        Readable(static text => JaasText.ReadFile(text, static name => name)));

    [Fact]
    public void Rules_for_certificates() => Damage(
        @"RULE:^CN=(.*?),O=(\w+)\/?$/$1\@$2/L, DEFAULT", Readable(static text => new PrincipalRules(text).NameOf("CN=a,O=b")));

    [Fact]
    public void Rules_for_kerberos() => Damage(
        "RULE:[2:$1-$2@$0](.*@R)s/(.*)@R/$1/g/L", Readable(static text => new KerberosRules([text], "R").NameOf("a/b@R")));

    [Fact]
    public void Claims() => Damage("""{"sub":"ann","aud":["a","kafka"],"iss":"i","exp":99.5,"nbf":0,"scope":"s t"}""", static text =>
        LogsIn(new OAuthClient($"e30.{Base64Url.EncodeToString(Encoding.Latin1.GetBytes(text))}.", []).First()));

    [Fact]
    public void Bearer_messages()
    {
        string token = JwtToken.Compose(
            new() { ["alg"] = "none", ["kid"] = "k" },
            new() { ["sub"] = "ann", ["aud"] = "kafka", ["iss"] = "i", ["exp"] = 9, ["scope"] = "s" }, static _ => [1, 2, 3]);
        Damage($"n,a=ann,\u0001auth=Bearer {token}\u0001x=y\u0001\u0001", static text => LogsIn(Encoding.Latin1.GetBytes(text)));
    }

    [Fact]
    public void Scram_messages()
    {
        ScramCredential kept = ScramCredential.Of(ScramHash.Sha256, "pencil", [1], 1, new SaslIdentity("a,n"));
        ScramExchange Begin() => new(ScramHash.Sha256, (_, _) => kept, "server");
        ScramClient client = new(ScramHash.Sha256, "a,n", "pencil", "client");
        byte[] last = client.Next(Begin().Take(client.First()).Answer)!;
        Damage(Encoding.UTF8.GetString(client.First()), text => Begin().Take(Encoding.Latin1.GetBytes(text)).Refusal is null);
        Damage(Encoding.UTF8.GetString(last), text =>
        {
            ScramExchange exchange = Begin();
            exchange.Take(client.First());
            return exchange.Take(Encoding.Latin1.GetBytes(text)).Identity is not null;
        });
    }

    private static bool LogsIn(byte[] message) =>
        new OAuthExchange(new("i", ["kafka"], 0, "sub") { Scopes = ["s"] }, static _ => true, static () => 1)
            .Take(message).Identity is not null;

    private static Func<string, bool> Readable(Func<string, object?> read) => text =>
    {
        Exception? thrown = Record.Exception(() => read(text));
        Assert.True(thrown is null or FormatException, $"{text}: {thrown}");
        return thrown is null;
    };

    private static void Damage(string good, Func<string, bool> isTaken)
    {
        Assert.True(isTaken(good));
        Random random = new(good.Length);
        int taken = 0;
        for (int round = 0; round < Rounds; round++)
        {
            string text = good;
            for (int cuts = random.Next(1, 4); cuts > 0; cuts--)
            {
                int at = random.Next(text.Length + 1);
                int end = random.Next(8) == 0 ? text.Length : Math.Min(text.Length, at + random.Next(3));
                text = string.Concat(text.AsSpan(0, at), random.Next(4) == 0 ? "" : random.GetItems(Splinters, 1)[0], text.AsSpan(end));
            }

            if (isTaken(text)) taken++;
        }

        Assert.InRange(taken, 1, Rounds - 1);
    }
}
