using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>The path, parameters and body of a request to the registry. What is malformed throws the API's error.</summary>
internal sealed class RegistryRequest
{
    private const int SubjectLengthMax = 1_000;

    private readonly HttpRequest _http;
    private JsonObject? _body;

    public RegistryRequest(HttpRequest http)
    {
        _http = http;

        // Split before decoding, because subjects may contain slashes. Some clients send UTF-8 without encoding it.
        string path = Ascii.IsValid(http.Path) ? http.Path : Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(http.Path));
        Path = Array.ConvertAll(path.Split('/', StringSplitOptions.RemoveEmptyEntries), Uri.UnescapeDataString);
        if (Path is ["contexts", var context, _, ..])
        {
            Context = $".{context.Trim(':').TrimStart('.')}";
            Path = Path[2..];
        }
    }

    public string Method => _http.Method == "HEAD" ? "GET" : _http.Method;

    /// <summary>Whether the sender may see a subject.</summary>
    public Predicate<string> MayRead { get; init; } = static _ => true;

    /// <summary>The size of the largest list that may be served.</summary>
    public long ListBytesMax { get; init; } = long.MaxValue;

    /// <summary>The decoded segments, without a leading <c>/contexts/{context}</c>.</summary>
    public string[] Path { get; }

    /// <summary>The context that the path begins with, in which all subjects of the request are; null if there is none.</summary>
    public string? Context { get; }

    /// <summary>Whether responses may have properties that older clients reject.</summary>
    public bool AcceptsNewProperties =>
        "true".Equals(_http.Header("Confluent-Accept-Unknown-Properties"), StringComparison.OrdinalIgnoreCase);

    public bool IncludesDeleted => Flag("deleted") || Flag("deletedOnly");

    /// <summary>The filter of lists. By default they cover all contexts.</summary>
    public string SubjectPrefix => (Text("subjectPrefix") ?? "") is var prefix && (prefix.Length > 0 || Context is not null)
        ? Qualified(prefix) : SubjectName.AnyContext;

    public string? Text(string name) => Texts(name).FirstOrDefault();

    public IEnumerable<string> Texts(string name) =>
        _http.Query.Where(parameter => parameter.Name == name).Select(static parameter => parameter.Value);

    public bool Flag(string name) => "true".Equals(Text(name), StringComparison.OrdinalIgnoreCase);

    /// <summary>The part of a list that the parameters offset and limit select.</summary>
    public Outcome Page<T>(IEnumerable<T> items, Func<T, JsonNode?> write)
    {
        IEnumerable<T> page = items.Skip(Number("offset") ?? 0).Take(Number("limit") is > 0 and var limit ? limit : int.MaxValue);
        return new(JsonList.Write(page.Select(write), ListBytesMax), []);
    }

    public string Qualified(string subject) => SubjectName.Qualify(subject, Context ?? SubjectName.DefaultContext);

    /// <summary>The subject or context of a config or a mode; null for the whole registry.</summary>
    public string? ScopeOf(string subject) => CheckedName(subject) is { Length: > 0 } scope ? scope : null;

    /// <summary>A subject to which a schema may be added.</summary>
    public string NewSubject(string subject) =>
        CheckedName(subject) is var name && SubjectName.Split(name).Name is not ("" or "__GLOBAL" or "__EMPTY")
        ? name : throw new RegistryException(RegistryError.InvalidSubject, $"The specified subject '{subject}' is not valid.");

    /// <summary>Reads from the body. A body that is malformed or has a property of the wrong type is refused.</summary>
    public T Read<T>(Func<JsonObject, T> read)
    {
        // These are the types that a form in a browser can send to another site.
        if (_http.Header("Content-Type")?.Split(';')[0].Trim().ToLowerInvariant()
            is "application/x-www-form-urlencoded" or "multipart/form-data" or "text/plain")
        {
            throw new RegistryException(RegistryError.UnsupportedMediaType, "Send the body with Content-Type: application/json.");
        }

        try
        {
            return read(_body ??= JsonText.ParseObject(_http.Body.Span));
        }
        catch (Exception cause) when (JsonText.IsMalformed(cause))
        {
            throw new RegistryException(RegistryError.BadRequest, $"The body of the request cannot be read: {cause.Message}");
        }
    }

    public static int VersionOf(string text) => text is "latest" or "-1" ? Catalog.Latest
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int version) && version > 0 ? version
        : throw new RegistryException(
            RegistryError.InvalidVersion,
            $"The specified version '{text}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string \"latest\"");

    public static int IdOf(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int id)
        ? id : throw new RegistryException(RegistryError.NotFound, $"The schema id '{text}' is not a number.");

    private string CheckedName(string subject) => subject.Length <= SubjectLengthMax && !subject.Any(char.IsControl)
        ? Qualified(subject)
        : throw new RegistryException(
            RegistryError.InvalidSubject, $"A subject must have at most {SubjectLengthMax} characters, and no control characters.");

    private int? Number(string name) => Text(name) is not { Length: > 0 } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number
        : throw new RegistryException(RegistryError.BadRequest, $"The parameter {name} is not a number.");
}
