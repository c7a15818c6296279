using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>What a reference to the metaschema of a draft names: one schema, for all drafts, of the keywords and their types.</summary>
internal static class Metaschemas
{
    private static readonly string[] Drafts =
        ["draft-04/schema", "draft-06/schema", "draft-07/schema", "draft/2019-09/schema", "draft/2020-12/schema"];

    private static readonly string[] Vocabularies =
        ["core", "applicator", "unevaluated", "validation", "meta-data", "format", "format-annotation", "content"];

    /// <summary>Null if the address is not that of a metaschema or of one of its vocabularies.</summary>
    public static JsonTree? Find(string address)
    {
        if (address.Split("://json-schema.org/", 2) is not ["http" or "https", var path]) return null;
        bool isVocabulary = path.Split('/') is ["draft", "2019-09" or "2020-12", "meta", var name] && Vocabularies.Contains(name);
        if (!isVocabulary && !Drafts.Contains(path)) return null;

        string self = path.StartsWith("draft/2020", StringComparison.Ordinal) ? "{'$dynamicRef':'#meta'}"
            : path.StartsWith("draft/2019", StringComparison.Ordinal) ? "{'$recursiveRef':'#'}" : "{'$ref':'#'}";
        string list = $"{{'type':'array','minItems':1,'items':{self}}}";
        const string Count = "{'type':'integer','minimum':0}";
        const string Names = "{'type':'array','uniqueItems':true,'items':{'type':'string'}}";
        const string Type = "{'enum':['null','boolean','integer','number','string','array','object']}";
        string definitions = Members(
            ("schemaArray", list), ("stringArray", Names), ("simpleTypes", Type),
            ("nonNegativeInteger nonNegativeIntegerDefault0 positiveInteger positiveIntegerDefault0", Count));
        string keywords = Members(
            ("$id $schema $ref $comment $anchor $dynamicRef $dynamicAnchor title description pattern format", "{'type':'string'}"),
            ("minLength maxLength minItems maxItems minProperties maxProperties minContains maxContains", Count),
            ("minimum maximum", "{'type':'number'}"), ("multipleOf", "{'type':'number','exclusiveMinimum':0}"),
            ("exclusiveMinimum exclusiveMaximum", path == Drafts[0] ? "{'type':'boolean'}" : "{'type':'number'}"),
            ("uniqueItems readOnly writeOnly deprecated", "{'type':'boolean'}"), ("enum examples", "{'type':'array'}"),
            ("not if then else contains propertyNames additionalProperties additionalItems unevaluatedProperties unevaluatedItems", self),
            ("allOf anyOf oneOf prefixItems", list), ("items", $"{{'anyOf':[{self},{list}]}}"),
            ("properties patternProperties definitions $defs dependentSchemas", $"{{'type':'object','additionalProperties':{self}}}"),
            ("dependencies dependentRequired", $"{{'type':'object','additionalProperties':{{'anyOf':[{self},{Names}]}}}}"),
            ("type", $"{{'anyOf':[{Type},{{'type':'array','minItems':1,'uniqueItems':true,'items':{Type}}}]}}"),
            ("required", Names), ("default const", "{}"));
        string text = "{'$schema':'https://json-schema.org/draft/2020-12/schema','$dynamicAnchor':'meta','$recursiveAnchor':true,"
            + $"'type':['object','boolean'],'definitions':{definitions},'$defs':{definitions},'properties':{keywords}}}";
        return JsonTree.ParseSchema(text.Replace('\'', '"'));
    }

    private static string Members(params (string Names, string Schema)[] groups) =>
        $"{{{string.Join(',', groups.SelectMany(static group => group.Names.Split(' ').Select(name => $"'{name}':{group.Schema}")))}}}";
}
