using static KafkaCompatBroker.Schemas.Tests.Samples;

namespace KafkaCompatBroker.Schemas.Tests;

/// <summary>Each kind of input is parsed, printed and compared at two sizes. Steps and allocated bytes stand for time.</summary>
public sealed class GrowthTests
{
    private const string Proto3 = "syntax = 'proto3';";
    private const string Closed = "'additionalProperties':false";

    /// <summary>A text of a size. The second argument is empty for the old version, and a compatible addition for the new one.</summary>
    private static readonly Dictionary<string, (string Type, Func<int, string, string> Text)> Kinds = new()
    {
        ["Avro fields"] = ("AVRO", (size, _) => Record("R", List(size, index => $"{{'name':'f{index}','type':'int','aliases':['a']}}"))),
        ["Avro branches"] = ("AVRO", (size, _) => $"[{List(size, index => Record($"R{index}", ""))}]"),
        ["Avro symbols"] = ("AVRO", (size, _) => $"{{'type':'enum','name':'E','symbols':[{List(size, index => $"'S{index}'")}]}}"),
        ["Avro defaults in defaults"] = ("AVRO", (size, _) => Defaults("C", "B", size / 8, Defaults("B", "A", size / 8, Record(
            "A", $"{{'name':'f','type':'double','default':1.{Repeat("1", size * 50)}}}")))),
        ["Protobuf fields"] = ("PROTOBUF", (size, _) => Message(List(size, index => $"optional M f{index} = {index + 1};", ""))),
        ["Protobuf maps"] = ("PROTOBUF", (size, _) => Message(List(size, index => $"map<int32, M> f{index} = {index + 1};", ""))),
        ["Protobuf oneofs"] = ("PROTOBUF", (size, _) =>
            Message(List(size, index => $"oneof o{index} {{ M f{index} = {index + 1}; }}", ""))),
        ["Protobuf repeated line"] = ("PROTOBUF", (size, _) => Message(Repeat("optional int32 a = 1;", size))),
        ["Protobuf options"] = ("PROTOBUF", (size, _) => Message(List(size, index => $"option (o{index}) = 1; reserved {index + 1};", ""))),
        ["Protobuf levels"] = ("PROTOBUF", (size, _) =>
            Message($"{Repeat("message N {", size / 40)} option (o) = [{List(size * 4, _ => "1")}]; {Repeat("}", size / 40)}")),
        ["Protobuf package parts"] = ("PROTOBUF", (size, _) => $"{Proto3} package a{Repeat(".a", size / 4)};"
            + $"import 'google/type/date.proto'; message M {{ {List(size, index => $"google.type.Date f{index} = {index + 1};", "")} }}"),
        ["JSON properties"] = ("JSON", (size, more) => Closing($"{more}{List(size, index => $"'p{index}':{{'$ref':'#'}}")}")),
        ["JSON nullable references"] = ("JSON", (size, more) =>
            Closing($"{more}{List(size, index => $"'p{index}':{{'anyOf':[{{'type':'null'}},{{'$ref':'#'}}]}}")}")),
        ["JSON values"] = ("JSON", (size, more) => $"{{'enum':[{List(size + more.Length, index => $"{index}")}]}}"),
        ["JSON unchanged events"] = ("JSON", (size, more) => Closing($"{more}'e':{{'oneOf':[{List(size, index => Event(index, ""))}]}}")),
        ["JSON changed events"] = ("JSON", (size, more) => $"{{'oneOf':[{List(size, index => Event(index, more))}]}}"),
        ["JSON more events"] = ("JSON", (size, more) => $"{{'oneOf':[{List(size + more.Length, index => Event(size - index, ""))}]}}"),
        ["JSON choices side by side"] = ("JSON", (size, more) =>
            $"{{'properties':{{{more}'a':{{}}}},{Closed},'allOf':[{List(size, index => $"{{'anyOf':[{{'maxLength':{index}}},{{}}]}}")}]}}"),
        ["JSON shared definitions"] = ("JSON", (size, more) => $"{{'$ref':'#/$defs/0','$defs':{{'{size / 20}':{Closing($"{more}'a':{{}}")},"
            + $"{List(size / 20, index => $"'{index}':{{'allOf':[{List(2, _ => $"{{'$ref':'#/$defs/{index + 1}'}}")}]}}")}}}}}"),
    };

    public static TheoryData<string> Names => [.. Kinds.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Twice_the_input_takes_about_twice_the_work(string kind)
    {
        (long Steps, long Bytes) small = Measure(kind, 400), large = Measure(kind, 800);

        // These kinds double two things at once, such as the number of lines and their depth.
        bool isSquare = kind is "Protobuf levels" or "Protobuf package parts" or "Avro defaults in defaults" or "JSON shared definitions";
        double growthMax = isSquare ? 4.2 : 2.5;
        Assert.InRange((double)large.Steps / small.Steps, 1, growthMax);
        Assert.InRange((double)large.Bytes / small.Bytes, 0, growthMax);
        Assert.InRange(large.Bytes, 0, 1000 * large.Steps);
    }

    [Theory]
    [MemberData(nameof(Samples.Types), MemberType = typeof(Samples))]
    public void All_work_ends_at_the_limit_or_when_the_caller_gives_up(string type)
    {
        (string text, string record) = Of(type);
        ParsedSchema schema = SchemaParser.Parse(type, text);
        byte[] payload = schema.Encode(record, JsonStyle.Readable);
        Action<WorkBudget>[] works =
        [
            budget => SchemaParser.Parse(new(type, text, []), _ => null, SchemaOrigin.New, budget),
            budget => schema.CompareWith(schema, CompatibilityDirection.Full, budget: budget),
            budget => schema.Decode(payload, JsonStyle.Readable, budget: budget),
            budget => schema.Encode(record, JsonStyle.Readable, budget: budget),
        ];
        foreach (Action<WorkBudget> work in works)
        {
            WorkBudget unlimited = new();
            work(unlimited);
            Assert.False(Assert.Throws<WorkBudgetException>(() => work(new(unlimited.Steps / 2))).HasGivenUp);
            Assert.True(Assert.Throws<WorkBudgetException>(() => work(new(hasGivenUp: () => true))).HasGivenUp);
        }
    }

    [Fact]
    public void A_large_JSON_record_takes_no_more_memory_than_what_is_shown()
    {
        ParsedSchema schema = Parse(SchemaTypes.Json, "{}");
        byte[] payload = System.Text.Encoding.UTF8.GetBytes($"[{Repeat("0,", 1_000_000)}0]");
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<InvalidPayloadException>(() => schema.Decode(payload, JsonStyle.Readable, lengthMax: 2000));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
    }

    private static (long Steps, long Bytes) Measure(string kind, int size)
    {
        (string type, Func<int, string, string> text) = Kinds[kind];
        SchemaSource older = new(type, Quoted(text(size, "")), []), newer = new(type, Quoted(text(size, "'added':{'type':'null'},")), []);
        WorkBudget budget = new(50_000_000);
        long before = GC.GetAllocatedBytesForCurrentThread();
        if (kind == "Protobuf repeated line") Assert.Throws<InvalidSchemaException>(() => Read(newer));
        else Assert.Empty(Read(newer).CompareWith(Read(older), CompatibilityDirection.Backward, budget: budget));
        return (budget.Steps, GC.GetAllocatedBytesForCurrentThread() - before);

        ParsedSchema Read(SchemaSource source) => SchemaParser.Parse(source, _ => null, SchemaOrigin.New, budget);
    }

    private static string List(int count, Func<int, string> item, string separator = ",") =>
        string.Join(separator, Enumerable.Range(0, count).Select(item));

    private static string Record(string name, string fields) => $"{{'type':'record','name':'{name}','fields':[{fields}]}}";

    private static string Defaults(string name, string inner, int count, string definition) =>
        Record(name, List(count, index => $"{{'name':'f{index}','type':{(index == 0 ? definition : $"'{inner}'")},'default':{{}}}}"));

    private static string Message(string body) => $"{Proto3} message M {{ {body} }}";

    private static string Closing(string properties) => $"{{'type':'object',{Closed},'properties':{{{properties}}}}}";

    private static string Event(int number, string more) =>
        $"{{'required':['kind'],{Closing($"{more}'kind':{{'const':{number}}},'text':{{'type':'string'}}")[1..]}";
}
