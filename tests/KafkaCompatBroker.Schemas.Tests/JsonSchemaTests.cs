namespace KafkaCompatBroker.Schemas.Tests;

public sealed class JsonSchemaTests
{
    private const string Closed = "'additionalProperties':false";
    private const string Cat = "{'type':'object','properties':{'kind':{'const':'cat'}},'required':['kind']}";
    private const string Dog = "{'type':'object','properties':{'kind':{'const':'dog'}},'required':['kind']}";

    [Fact]
    public void The_canonical_text_keeps_the_order_and_the_normalized_text_sorts()
    {
        ParsedSchema schema = Parse("{ 'type': 'number', 'minimum': 1.0 }");

        Assert.Equal("""{"type":"number","minimum":1.0}""", schema.CanonicalText);
        Assert.Equal("""{"minimum":1.0,"type":"number"}""", schema.NormalizedText);
    }

    [Theory]
    [InlineData("'type':'integer'", "'type':['number','null']", null)]
    [InlineData("'type':['string','null']", "'oneOf':[{'type':'null'},{'type':'string'}]", null)]
    [InlineData("'enum':[1,2]", "'type':'integer','maximum':2", null)]
    [InlineData("'oneOf':[" + Cat + "]", "'oneOf':[" + Dog + "," + Cat + "]", null)]
    [InlineData("'oneOf':[{'minimum':1},{'maximum':5}]", "'oneOf':[{'maximum':5},{'minimum':1}]", null)]
    [InlineData(Closed, "'properties':{'a':{'type':'string'}}," + Closed, null)]
    [InlineData("'properties':{'a':{'type':'string'}}", "", null)]
    [InlineData("'properties':{'a':{}}", "'properties':{'a':{'default':1}},'required':['a']", null)]
    [InlineData("'properties':{'a':{'$ref':'#'}},'maxProperties':1", "'properties':{'a':{'$ref':'#'}},'maxProperties':2", null)]
    [InlineData("", "'properties':{'a':{'type':'string'}}", "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a")]
    [InlineData("'properties':{'a':{}}," + Closed, Closed, "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a")]
    [InlineData("", "'required':['a']", "REQUIRED_ATTRIBUTE_ADDED #/required/a")]
    [InlineData("'items':{'type':'number'}", "'items':{'type':'integer'}", "TYPE_NARROWED #/items")]
    [InlineData("'enum':['a','b']", "'enum':['a']", "ENUM_ARRAY_NARROWED #")]
    [InlineData("'maxLength':5", "'maxLength':4", "MAX_LENGTH_NARROWED #/maxLength")]
    [InlineData("'oneOf':[" + Cat + "]", "'oneOf':[" + Cat + ",{'type':'object'}]", "ONE_OF_OVERLAPS #/oneOf")]
    [InlineData("'type':'string','not':{'const':'a'}", "'type':'string','not':{'const':'b'}", "NOT_COMPARABLE #/not")]
    public void The_new_schema_must_accept_every_old_document(string older, string newer, string? expected) => Assert.Equal(
        expected,
        Parse($"{{{newer}}}").CompareWith(Parse($"{{{older}}}"), CompatibilityDirection.Backward)
            .Select(static problem => $"{problem.ErrorType} {problem.Path}").SingleOrDefault());

    [Fact]
    public void The_lenient_policy_allows_a_new_optional_property_as_the_refusal_says()
    {
        (ParsedSchema older, ParsedSchema newer) =
            (Parse("{'type':'object'}"), Parse("{'type':'object','properties':{'a':{'type':'string'}}}"));

        Assert.Contains("LENIENT", Assert.Single(newer.CompareWith(older, CompatibilityDirection.Full)).Remedy);
        Assert.Empty(newer.CompareWith(older, CompatibilityDirection.Full, CompatibilityPolicy.Lenient));
    }

    [Theory]
    [InlineData("geo.json", "geo.json#/definitions/city")]
    [InlineData("https://shop.example/geo.json", "geo.json#/definitions/city")]
    public void A_referenced_schema_is_compared_too(string name, string reference)
    {
        string text = $"{{'$id':'https://shop.example/order.json','properties':{{'city':{{'$ref':'{reference}'}}}}}}";
        ParsedSchema older = Samples.Parse(SchemaTypes.Json, text, (name, "{'definitions':{'city':{'type':'string'}}}"));
        ParsedSchema newer = Samples.Parse(SchemaTypes.Json, text, (name, "{'definitions':{'city':{'type':'integer'}}}"));

        Assert.Equal("#/properties/city", Assert.Single(newer.CompareWith(older, CompatibilityDirection.Backward)).Path);
    }

    [Theory]
    [InlineData("{'$ref':'https://shop.example/a.json'}", "never fetched")]
    [InlineData("{'properties':{'a':{'type':'text'}}}", "The type at #/properties/a must be")]
    [InlineData("{'required':'a'}", "an array of property names")]
    [InlineData("[]", "an object or a Boolean")]
    public void An_invalid_schema_is_refused_with_the_place(string text, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidSchemaException>(() => Parse(text)).Message);

    private static ParsedSchema Parse(string text) => Samples.Parse(SchemaTypes.Json, text);
}
