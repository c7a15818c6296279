namespace KafkaCompatBroker.Schemas.Tests;

public sealed class JsonSchemaTests
{
    private const string Closed = "'additionalProperties':false";
    private const string Modern = "'$schema':'https://json-schema.org/draft/2020-12/schema',";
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
    [InlineData("'type':'string'", "'type':'string','format':'date-time'", null)]
    [InlineData("'items':{'format':'guid'}", "'items':{'format':'uuid'}", null)]
    [InlineData("'contains':{'type':'string'}", "'contains':{'type':'string','format':'uuid'}", null)]
    [InlineData("'propertyNames':{'format':'guid'}", "'propertyNames':{'format':'uuid'}", null)]
    [InlineData("'format':'guid'", "'format':'uuid','pattern':'^a'", "PATTERN_NARROWED #/pattern")]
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
    [InlineData("'type':'object','oneOf':[{'required':['a']}]", "'type':'object','oneOf':[{'required':['a']},{'required':['b']}]", null)]
    [InlineData("'oneOf':[" + Dog + "," + Cat + "]", "'oneOf':[" + Cat + "]", "SUM_TYPE_NARROWED #/oneOf")]
    [InlineData("'anyOf':[" + Cat + ",{'type':'object'}]", "'oneOf':[" + Cat + ",{'type':'object'}]", "ONE_OF_OVERLAPS #/oneOf")]
    [InlineData(Modern + "'unevaluatedProperties':false", Modern + "'unevaluatedProperties':false,'properties':{'a':{}}", null)]
    [InlineData("'if':{'type':'string'},'then':{'maxLength':1}", "'if':{'type':'string'},'then':{'maxLength':2}", null)]
    [InlineData("'if':true,'then':{'maxLength':2}", "'if':true,'then':{'maxLength':1}", "MAX_LENGTH_NARROWED #/then/maxLength")]
    [InlineData("'contains':{},'maxContains':1", Modern + "'contains':{},'maxContains':1", "NOT_COMPARABLE #/contains")]
    [InlineData("'type':'string','not':{'const':'a'}", "'type':'string','not':{'const':'b'}", "NOT_COMPARABLE #/not")]
    public void The_new_schema_must_accept_every_old_document(string older, string newer, string? expected) => Assert.Equal(
        expected,
        Parse($"{{{newer}}}").CompareWith(Parse($"{{{older}}}"), CompatibilityDirection.Backward)
            .Select(static problem => $"{problem.ErrorType} {problem.Path}").SingleOrDefault());

    [Theory]
    [InlineData("'anyOf':[A,B],'allOf':[{'oneOf':[X,Y]}]", "'oneOf':[A,B],'allOf':[{'oneOf':[X,Y]}]", true)]
    [InlineData("'oneOf':[{'anyOf':[A,B]},S]", "'oneOf':[{'oneOf':[A,B]},S]", true)]
    [InlineData("'oneOf':[{'anyOf':[A,B]},S]", "'oneOf':[A,B,S]", true)]
    [InlineData("'anyOf':[{'oneOf':[A,S]},{'oneOf':[B,N]}]", "'oneOf':[{'oneOf':[A,S]},{'oneOf':[B,N]}]", true)]
    [InlineData("'oneOf':[" + Cat + "," + Dog + "]", "'oneOf':[{'type':'object','required':['kind']}," + Dog + "]", true)]
    [InlineData("'oneOf':[A,B]", "'oneOf':[{'type':'object'},B]", true)]
    [InlineData("'oneOf':[A,B]", "'oneOf':[X,{'type':'object'},B]", true)]
    [InlineData("'type':'object'", "'type':'object','oneOf':[{},B]", true)]
    [InlineData("'oneOf':[A,B]", "'oneOf':[X,B,A]", false)]
    [InlineData("'oneOf':[A,B,S]", "'oneOf':[A,B,{'type':['string','null']},X]", false)]
    [InlineData("'oneOf':[S,{'oneOf':[A,B]}]", "'oneOf':[S,{'oneOf':[A,B,X]}]", false)]
    [InlineData("'anyOf':[" + Cat + "," + Dog + "]", "'oneOf':[" + Cat + "," + Dog + "]", false)]
    public void Only_a_branch_that_is_added_to_a_oneOf_may_overlap(string older, string newer, bool isRefused)
    {
        IEnumerable<string> errorTypes =
            Expand(newer).CompareWith(Expand(older), CompatibilityDirection.Backward).Select(static problem => problem.ErrorType);
        Assert.Equal(isRefused ? ["ONE_OF_OVERLAPS"] : [], errorTypes.Distinct());

        static ParsedSchema Expand(string keywords) => Parse(string.Concat($"{{{keywords}}}".Select(static letter => letter switch
        {
            'A' or 'B' or 'X' or 'Y' => $"{{'type':'object','required':['{letter}']}}",
            'S' => "{'type':'string'}",
            'N' => "{'type':'null'}",
            _ => $"{letter}",
        })));
    }

    [Fact]
    public void The_lenient_policy_allows_a_new_optional_property_as_the_refusal_says()
    {
        (ParsedSchema older, ParsedSchema newer) =
            (Parse("{'type':'object'}"), Parse("{'type':'object','properties':{'a':{'type':'string'}}}"));

        Assert.Contains("LENIENT", Assert.Single(newer.CompareWith(older, CompatibilityDirection.Full)).Remedy);
        Assert.Empty(newer.CompareWith(older, CompatibilityDirection.Full, CompatibilityPolicy.Lenient));
    }

    [Fact]
    public void The_lenient_policy_sees_the_properties_that_a_branch_declares()
    {
        ParsedSchema older = Parse("{'type':'object','oneOf':[{'properties':{'a':{'type':'string'}}}]}");
        ParsedSchema newer = Parse("{'type':'object','oneOf':[{'properties':{'a':{'type':'integer'}}}]}");

        Assert.NotEmpty(newer.CompareWith(older, CompatibilityDirection.Backward, CompatibilityPolicy.Lenient));
    }

    [Theory]
    [InlineData("2020-12", "'$dynamicAnchor':'node'", "'$dynamicRef':'#node'")]
    [InlineData("2019-09", "'$recursiveAnchor':true", "'$recursiveRef':'#'")]
    public void A_dynamic_reference_names_the_outermost_anchor(string draft, string anchor, string reference)
    {
        ParsedSchema schema = Extend(2);

        schema.Encode("""{"next":{"a":1}}""", JsonStyle.Standard);
        Assert.Throws<InvalidPayloadException>(() => schema.Encode("""{"next":{"a":1,"b":2,"c":3}}""", JsonStyle.Standard));
        Assert.Empty(Extend(3).CompareWith(schema, CompatibilityDirection.Backward));
        Assert.NotEmpty(Extend(1).CompareWith(schema, CompatibilityDirection.Backward));

        ParsedSchema Extend(int most)
        {
            string head = $"'$schema':'https://json-schema.org/draft/{draft}/schema',{anchor}";
            return Samples.Parse(
                SchemaTypes.Json,
                $"{{{head},'$ref':'list','maxProperties':{most}}}",
                ("list", $"{{{head},'properties':{{'next':{{{reference}}}}}}}"));
        }
    }

    [Theory]
    [InlineData("'$ref':'http://json-schema.org/draft-07/schema#'", "{'items':[{'type':'string'}]}", "{'items':{'minLength':-1}}")]
    [InlineData("'$ref':'http://json-schema.org/draft-04/schema#/definitions/positiveInteger'", "0", "-1")]
    [InlineData("'$ref':'https://json-schema.org/draft/2020-12/schema'", "{'$defs':{'a':true}}", "{'$defs':{'a':{'type':1}}}")]
    [InlineData(@"'pattern':'^\\p{Letter}\\P{gc=Nd}\\p{Lu}$'", "'é-Ü'", "'é1Ü'")]
    [InlineData(@"'pattern':'^[\\p{Alnum}_]+\\P{ASCII}\\p{Punct}$'", "'a_1é['", "'a_1e['")]
    public void Metaschemas_and_Unicode_properties_are_known(string keywords, string valid, string invalid)
    {
        ParsedSchema schema = Parse($"{{{keywords}}}");

        schema.Encode(Samples.Quoted(valid), JsonStyle.Standard);
        Assert.Throws<InvalidPayloadException>(() => schema.Encode(Samples.Quoted(invalid), JsonStyle.Standard));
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
