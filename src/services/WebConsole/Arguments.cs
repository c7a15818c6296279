using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole;

/// <summary>The arguments of a call, from its query or its JSON body. A missing, unknown or mistyped argument refuses the call.</summary>
internal sealed class Arguments(JsonObject given)
{
    // In characters: as UTF-8 it fits every string of the protocol.
    private const int TextLengthMax = 10_000;
    private const int ShownNameLengthMax = 100;

    public static Arguments Of(HttpRequest request)
    {
        JsonDocumentOptions strict = new() { AllowDuplicateProperties = false };
        JsonObject given = request.Body.IsEmpty ? []
            : Read("The body", () => JsonNode.Parse(request.Body.Span, documentOptions: strict)?.AsObject() ?? []);
        foreach ((string name, string value) in request.Query) given[name] = value;
        return new(given);
    }

    /// <summary>Refuses all other arguments, because a misspelled one would count as absent, and absence may delete something.</summary>
    /// <param name="accepted">Names separated by spaces. A field of the objects in a list is written as list.field.</param>
    public static Arguments Of(HttpRequest request, string accepted)
    {
        Arguments all = Of(request);
        ILookup<string, string> fields = accepted.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static name => name.Split('.'))
            .ToLookup(static path => path[0], static path => path[^1]);
        all.RequireOnly([.. fields.Select(static list => list.Key)], "This call");
        foreach (IGrouping<string, string> list in fields.Where(static list => !list.Contains(list.Key)))
        {
            string[] names = [.. list];
            foreach (Arguments item in all.Items(list.Key)) item.RequireOnly(names, $"An item of {list.Key}");
        }

        return all;
    }

    /// <summary>The text in an argument that was given in Base64.</summary>
    public static string TextOf(string name, byte[] bytes) => Read(name, () => StrictText.Decode(bytes));

    /// <summary>Whether it is given, perhaps as null.</summary>
    public bool Has(string name) => given.ContainsKey(name);

    /// <summary>Equal for two calls that have the same arguments in the same order.</summary>
    public byte[] Hash() => Read("The body", () => SHA256.HashData(Encoding.UTF8.GetBytes(given.ToJsonString())));

    public string Text(string name) => TextOrNull(name) is { Length: > 0 } text ? text : throw Missing(name);

    public string? TextOrNull(string name, int lengthMax = TextLengthMax) => Read(name, () => given[name]?.AsValue().ToString()) switch
    {
        { } text when text.Length > lengthMax => throw RefusedCallException.Invalid($"{name} is longer than {lengthMax} characters."),
        var text => text,
    };

    public T Number<T>(string name)
        where T : struct, INumber<T> => NumberOrNull<T>(name) ?? throw Missing(name);

    public T? NumberOrNull<T>(string name)
        where T : struct, INumber<T> =>
        TextOrNull(name) is not { Length: > 0 } text ? null
        : T.TryParse(text, CultureInfo.InvariantCulture, out T number) && T.IsFinite(number) ? number
        : throw RefusedCallException.Invalid($"{name}: {text} is not a number that fits here.");

    public bool Flag(string name) => TextOrNull(name) switch
    {
        "true" => true,
        "false" or "" or null => false,
        _ => throw RefusedCallException.Invalid($"{name}: expected true or false."),
    };

    public T Choice<T>(string name)
        where T : struct, Enum =>
        Enum.TryParse(Text(name), ignoreCase: true, out T choice) && Enum.IsDefined(choice) ? choice
        : throw RefusedCallException.Invalid($"{name}: expected one of {string.Join(", ", Enum.GetNames<T>())}.");

    /// <summary>Given in Base64.</summary>
    public byte[]? BytesOrNull(string name) =>
        Read(name, () => given[name] is { } text ? Convert.FromBase64String(text.GetValue<string>()) : null);

    /// <summary>The objects of an array; none when there is no array.</summary>
    public List<Arguments> Items(string name) =>
        Read(name, () => (given[name]?.AsArray() ?? []).Select(static item => new Arguments(item?.AsObject() ?? [])).ToList());

    private static RefusedCallException Missing(string name) => RefusedCallException.Invalid($"{name} is missing.");

    private static T Read<T>(string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException or FormatException)
        {
            throw RefusedCallException.Invalid($"{name} cannot be read: {cause.Message}");
        }
    }

    private void RequireOnly(string[] names, string owner)
    {
        if (Read("The body", () => given.Select(static each => each.Key).Except(names).FirstOrDefault()) is not { } unknown) return;
        string shown = unknown[..Math.Min(unknown.Length, ShownNameLengthMax)];
        throw RefusedCallException.Invalid(
            $"{owner} has no argument '{shown}'{(Spelling.Hint(shown, names) is [_, ..] hint ? hint : ".")} "
            + $"It takes {(names is [] ? "none" : string.Join(", ", names))}.");
    }
}
