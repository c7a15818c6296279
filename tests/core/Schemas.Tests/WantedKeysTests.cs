using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Schemas.Tests;

/// <summary>Whatever a search for one key finds, an erasure of many finds too, and it erases only the same content.</summary>
public sealed class WantedKeysTests
{
    private const string Topic = "customers";

    // The schemas 1 and 2 are the topic's, and 3 is another's. The body of each is the JSON in reverse, so only a registry can read it.
    private static readonly KeyRegistry Registry = new(
        static (_, use, _, body) => use.Id is >= 1 and <= 3 && !use.MayBeNumber
            ? string.Concat(Encoding.UTF8.GetString(body).Reverse()) : null,
        static (_, use) => use is { IsKey: true, Id: 1 or 2 },
        static (_, _, _, _) => null);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_sieve_of_a_broker_and_the_verdict_lose_nothing_that_a_search_for_one_key_finds(bool hasRegistry)
    {
        Random random = new(1);
        int found = 0;
        for (int round = 0; round < 200; round++)
        {
            string[] texts = [.. Enumerable.Range(0, 5).Select(_ => Text())];
            WantedKeys keys = new(texts, isBase64: false, hasRegistry ? Registry : null);
            KeySieve sieve = new(keys.Parts, keys.TakesStructured);
            for (int record = 0; record < 40; record++)
            {
                (byte[] key, byte[] header) = Stored(random.Next(2) == 0 ? texts[random.Next(texts.Length)] : Text());
                KeyDecoder? decode = hasRegistry ? Registry.Decode : null;
                bool?[] alone = [.. texts.Select(text => Search(new KeyMatcher(text, decode).Matches, key, header))];
                KeyVerdict verdict = sieve.Passes(key, header) ? keys.Judge(Topic, key, header).Verdict : KeyVerdict.Other;

                bool? expected = alone.Contains(true) ? true : alone.Contains(null) ? null : false;
                bool? actual = verdict switch { KeyVerdict.Other => false, KeyVerdict.Undecided => null, _ => true };
                Assert.True(expected == actual, $"{string.Join(' ', texts)}: {Convert.ToHexString(key)} is {verdict}");
                found += expected == true ? 1 : 0;
            }

            string Text() => (round % 4) switch
            {
                0 => $"c-{random.Next(200)}",
                1 => $"{random.Next(200)}",
                2 => $"Müller+{random.Next(20)}",
                _ => $"c-{new string('x', random.Next(300))}",
            };
        }

        Assert.InRange(found, 2000, 7000);

        (byte[] Key, byte[] Header) Stored(string text)
        {
            byte[] utf8 = Encoding.UTF8.GetBytes(text);
            string json = JsonSerializer.Serialize(new Dictionary<string, string> { ["id"] = text });
            byte[] content = random.Next(10) switch
            {
                0 => utf8,
                1 => [.. Varint(2 * utf8.Length), .. utf8, 7],
                2 => [0, 0x0A, .. Varint(utf8.Length), .. utf8],
                3 => Encoding.UTF8.GetBytes(json),
                4 => Encoding.UTF8.GetBytes(long.TryParse(text, out _) ? $"[1,{text}]" : $"a \"{text}\""),
                5 when long.TryParse(text, out long number) => Number(number),
                6 => Encoding.UTF8.GetBytes($"Struct{{region=eu,id={text}}}"),
                7 when long.TryParse(text, out _) => Framed(1, $"{{\"id\":{text}.00}}")[5..],
                _ => Framed(1, json)[5..],
            };
            byte[] id = [0, 0, 0, 0, (byte)random.Next(1, 6)];
            (byte[] key, byte[] header) = random.Next(3) switch { 0 => (content, []), 1 => ([.. id, .. content], []), _ => (content, id) };
            return (random.Next(4) == 0 ? Windows(key, random.NextInt64(1L << 41))[random.Next(4)] : key, header);
        }
    }

    [Fact]
    public void A_window_is_of_exactly_its_own_key_and_never_of_one_that_begins_or_ends_alike()
    {
        Random random = new(1);
        for (int round = 0; round < 2_000; round++)
        {
            string wanted = Text(), stored = random.Next(4) switch { 0 => wanted, 1 => wanted + Text(), 2 => Text() + wanted, _ => Text() };
            bool isTime = random.Next(2) == 0;
            long startMs = isTime ? random.NextInt64(1L << 40, 1L << 41) : random.NextInt64(1L << random.Next(1, 39));
            bool takesWindows = random.Next(2) == 0;
            WantedKeys keys = new([wanted], isBase64: false, registry: null) { TakesWindows = takesWindows };
            foreach (byte[] key in Windows(Encoding.UTF8.GetBytes(stored), startMs))
            {
                KeyMatch match = keys.Judge(Topic, key, []);
                (bool, long?) expected = stored == wanted && isTime ? (takesWindows, startMs) : (false, null);
                Assert.True(expected == (match.Verdict == KeyVerdict.Same, match.WindowMs), $"{wanted}: {Convert.ToHexString(key)}");
                if (stored == wanted) Assert.True(Search(new KeyMatcher(wanted).Matches, key, []));
            }
        }

        string Text() => random.GetString("c-017", random.Next(1, 10));
    }

    [Theory]
    [InlineData("""{"id":17}""", KeyVerdict.Same)]
    [InlineData("""{"id":17,"order":1}""", KeyVerdict.Similar)]
    [InlineData("""{"id":170}""", KeyVerdict.Other)]
    public void The_key_in_a_window_is_decoded(string json, KeyVerdict verdict)
    {
        KeyRegistry exact = Registry with
        {
            Decode = static (topic, use, indexes, body) => body[^1] == '{' ? Registry.Decode(topic, use, indexes, body) : null,
        };
        WantedKeys keys = new(["17"], isBase64: false, exact) { TakesWindows = true };

        Assert.All(Windows(Framed(1, json), 1_800_000_000_000), key =>
        {
            Assert.Equal(verdict, keys.Judge(Topic, key, []).Verdict);
            Assert.Equal(verdict != KeyVerdict.Other, Search(new KeyMatcher("17", exact.Decode).Matches, key, []));
        });
    }

    [Theory]
    [InlineData("17", "Struct{id=17}", true)]
    [InlineData("c-17", "Struct{region=eu,key=Struct{id=c-17},n=1}", true)]
    [InlineData("Doe, Jo", "Struct{name=Doe, Jo}", true)]
    [InlineData("170", "Struct{id=170.00}", true)]
    [InlineData("17", """{"ID":{"scale":0,"value":"EQ=="}}""", true)]
    [InlineData("17", """{"payload":{"ID":"EQ=="}}""", true)]
    [InlineData("17", """{"schema":{"fields":[{"parameters":{"scale":"2"}}]},"payload":{"ID":"BqQ="}}""", true)]
    [InlineData("17", """{"ID":1.7E1}""", true)]
    [InlineData("17", "17.00", true)]
    [InlineData("17", "\"Struct{id=17}\"", true)]
    [InlineData("17", """{"schema":{"fields":[{"parameters":{"scale":"1"}}]},"payload":{"ID":"BqQ="}}""", false)]
    [InlineData("17", "170.0", false)]
    [InlineData("17", "17.01", false)]
    [InlineData("c-17", "Struct{id=c-170}", false)]
    [InlineData("17", "Struct{id=170}", false)]
    [InlineData("17", "Struct{id=117,17=1}", false)]
    [InlineData("17", "Struct{id=17.5}", false)]
    [InlineData("c-17", "c-170000-0000-0000", false)]
    public void A_key_of_Connect_with_the_wanted_one_as_a_field_is_similar(string text, string stored, bool isSimilar)
    {
        byte[] key = Encoding.UTF8.GetBytes(stored);
        WantedKeys keys = new([text], isBase64: false, registry: null);

        Assert.Equal(isSimilar ? KeyVerdict.Similar : KeyVerdict.Other, keys.Judge(Topic, key, []).Verdict);
        Assert.Equal(isSimilar, Search(new KeyMatcher(text).Matches, key, []));
    }

    [Theory]
    [InlineData("17", 1, """{"id":17.00}""", KeyVerdict.Similar)]
    [InlineData("17", 1, """{"id":170.00}""", KeyVerdict.Other)]
    [InlineData("17", 1, """{"id":{"scale":0,"value":"\u0011"}}""", KeyVerdict.Similar)]
    [InlineData("170", 1, """{"id":{"scale":-1,"value":"\u0011"}}""", KeyVerdict.Similar)]
    [InlineData("17", 1, """{"id":{"scale":1,"value":"\u0011"}}""", KeyVerdict.Other)]
    [InlineData("c-17", 1, """{"id":"c-17"}""", KeyVerdict.Same)]
    [InlineData("c-17", 2, "\"c-17\"", KeyVerdict.Same)]
    [InlineData("17", 1, """{"id":{"long":17}}""", KeyVerdict.Same)]
    [InlineData("""{"tenant":"a","id":17}""", 2, """{"id":17,"tenant":"a"}""", KeyVerdict.Same)]
    [InlineData("c-17", 1, """{"id":"c-170"}""", KeyVerdict.Other)]
    [InlineData("""{"tenant":"a","id":17}""", 2, """{"id":17,"tenant":"b"}""", KeyVerdict.Other)]
    [InlineData("c-17", 3, """{"id":"c-17"}""", KeyVerdict.Similar)]
    [InlineData("c-17", 1, """{"id":"c-17","order":"o-1"}""", KeyVerdict.Similar)]
    [InlineData("""{"tenant":"a","id":{"string":"c-17"}}""", 1, """{"tenant":"a","id":"c-17"}""", KeyVerdict.Same)]
    [InlineData("""{"tenantId":"a","id":17}""", 1, """{"tenant_id":"a","id":"17"}""", KeyVerdict.Same)]
    [InlineData("""{"id":"c-17","day":20000}""", 1, """{"id":"c-17","day":"2024-10-04"}""", KeyVerdict.Similar)]
    [InlineData("""{"Tenant":"a","Id":"c-17"}""", 1, """{"tenant":"a","id":"c-17"}""", KeyVerdict.Similar)]
    [InlineData("""{"from":"a","to":"b"}""", 1, """{"from":"b","to":"a"}""", KeyVerdict.Other)]
    [InlineData("""{"customer":17}""", 1, """{"order":17}""", KeyVerdict.Other)]
    [InlineData("0A1B2C3D-0000-4000-8000-00000000000F", 1, "\"0a1b2c3d-0000-4000-8000-00000000000f\"", KeyVerdict.Similar)]
    [InlineData("17", 9, """{"id":17}""", KeyVerdict.Undecided)]
    public void Only_the_same_content_under_the_key_subject_is_the_same_key(string text, int id, string json, KeyVerdict verdict) =>
        Assert.Equal(verdict, new WantedKeys([text], isBase64: false, Registry).Judge(Topic, Framed(id, json), []).Verdict);

    [Theory]
    [InlineData(1, 2, true, KeyVerdict.Same)]
    [InlineData(1, 3, true, KeyVerdict.Similar)]
    [InlineData(3, 1, true, KeyVerdict.Similar)]
    [InlineData(3, 3, true, KeyVerdict.Same)]
    [InlineData(1, 2, false, KeyVerdict.Similar)]
    public void Two_byte_forms_are_one_key_only_if_both_schemas_are_the_topics(int given, int stored, bool hasRegistry, KeyVerdict verdict)
    {
        WantedKeys keys = new([Convert.ToBase64String(Framed(given, """{"id":17}"""))], isBase64: true, hasRegistry ? Registry : null);

        Assert.Equal(verdict, keys.Judge(Topic, Framed(stored, """{"id":17}"""), []).Verdict);
        Assert.Equal(KeyVerdict.Other, keys.Judge(Topic, Framed(stored, """{"id":18}"""), []).Verdict);
    }

    [Fact]
    public void The_same_fields_in_another_message_are_another_key_and_a_text_tells_the_kinds_apart()
    {
        KeyRegistry registry = Registry with
        {
            Decode = static (_, _, _, _) => """{"id":17}""",
            FindMessage = static (_, _, _, body) => body[0] == 0 ? "Customer" : "Order",
        };
        (byte[] customer, byte[] order) = (WireFormat.Frame(1, [0, 8, 17, 0]), WireFormat.Frame(1, [2, 2, 8, 17]));
        WantedKeys bytes = new([Convert.ToBase64String(customer)], isBase64: true, registry), text = new(["17"], isBase64: false, registry);

        Assert.Equal(KeyVerdict.Other, bytes.Judge(Topic, order, []).Verdict);
        Assert.Equal(KeyVerdict.Same, bytes.Judge(Topic, [0, 0, 0, 0, 2, .. customer[5..]], []).Verdict);
        Assert.Equal(("Customer.id", "Order.id"), (text.Judge(Topic, customer, []).Kind, text.Judge(Topic, order, []).Kind));
    }

    [Fact]
    public void A_plain_number_is_no_other_number_and_text_is_never_taken_for_Base64()
    {
        WantedKeys number = new([Convert.ToBase64String(Number((1 << 24) + 17))], isBase64: true, Registry);
        WantedKeys text = new(["YW5uYQ==", "17"], isBase64: false, registry: null);

        Assert.Equal(KeyVerdict.Same, number.Judge(Topic, Number((1 << 24) + 17), []).Verdict);
        Assert.Equal(KeyVerdict.Other, number.Judge(Topic, Number((2 << 24) + 17), []).Verdict);
        Assert.Equal(KeyVerdict.Other, number.Judge(Topic, [], []).Verdict);
        Assert.Equal(KeyVerdict.Other, text.Judge(Topic, "anna"u8, []).Verdict);
        Assert.Equal(new(KeyVerdict.Similar, "17"), text.Judge(Topic, Number(17), []));
    }

    [Theory]
    [InlineData("c-17", false, false)]
    [InlineData("0a1b2c3d-0000-4000-8000-00000000000f", false, true)]
    [InlineData("[1,2]", false, true)]
    [InlineData("WzEsMl0=", true, false)]
    public void Without_a_registry_brokers_send_every_structured_key_only_if_the_wanted_one_has_other_forms(
        string key, bool isBase64, bool takesAll) =>
        Assert.Equal(takesAll, new WantedKeys([key], isBase64, registry: null).TakesStructured);

    [Theory]
    [InlineData(1, """{"id":17}""", true)]
    [InlineData(3, """{"id":17}""", true)]
    [InlineData(1, """{"id":18}""", false)]
    [InlineData(9, """{"id":18}""", null)]
    public void A_search_of_files_finds_the_same_and_the_similar_keys_with_an_id_in_a_header(int id, string json, bool? isFound)
    {
        byte[] framed = Framed(id, json);

        Assert.Equal(isFound, Search(new WantedKeys(["17"], isBase64: false, Registry).Matches, framed[5..], framed[..5]));
    }

    [Fact]
    public void Only_a_text_that_is_a_field_has_a_kind()
    {
        const string Json = """{"id":17}""";
        WantedKeys bytes = new([Convert.ToBase64String(Framed(1, Json))], isBase64: true, Registry);

        Assert.Null(bytes.Judge(Topic, Framed(2, Json), []).Kind);
        Assert.Null(new WantedKeys(["c-17"], isBase64: false, Registry).Judge(Topic, Framed(1, "\"c-17\""), []).Kind);
    }

    private static bool? Search(KeyTest matches, byte[] key, byte[] header)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(1_000, key, "value"u8.ToArray(), header is [] ? [] : [new("__key_schema_id", header)]);
        KeyFinding finding = new KeySearch(matches).Search(new MemoryStream(batch.Build()), Topic);
        return finding.Values > 0 ? true : finding.UndecodedKeys > 0 ? null : false;
    }

    /// <summary>As Kafka Streams writes a key to a topic and to the changelogs of windows, sessions and outer joins.</summary>
    private static byte[][] Windows(byte[] key, long startMs) =>
    [
        [.. key, .. Number(startMs)], [.. key, .. Number(startMs), 0, 0, 0, 3], [.. key, .. Number(startMs + 5), .. Number(startMs)],
        [.. Number(startMs), 1, .. key],
    ];

    private static byte[] Framed(int id, string json) => WireFormat.Frame(id, Encoding.UTF8.GetBytes(string.Concat(json.Reverse())));

    private static byte[] Varint(int number) => number < 0x80 ? [(byte)number] : [(byte)(number | 0x80), .. Varint(number >> 7)];

    private static byte[] Number(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
