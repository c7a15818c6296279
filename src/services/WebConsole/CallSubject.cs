using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole;

/// <summary>What a call was about, for the node's log and the audit log. It never has a password or a part of a record.</summary>
internal static class CallSubject
{
    // It bounds the length of a line. The lines of the change itself name every topic.
    private const int ItemsMax = 20;

    private static readonly string[] Names =
    [
        "principal", "type", "name", "topic", "partition", "target", "group", "member", "user", "subject", "version", "operation", "broker",
    ];

    private static readonly string[] ListNames = ["entity", "topics"];

    public static string Of(HttpRequest request) => OrMalformed(() =>
    {
        Arguments given = Arguments.Of(request);
        return Join([NamesIn(given), .. ListNames.Select(list => OrMalformed(() => NamesIn(given.Items(list))))]);
    });

    private static string NamesIn(Arguments given) => Join(Names.Select(name => OrMalformed(() => given.TextOrNull(name) ?? "")));

    private static string NamesIn(List<Arguments> items) =>
        Join(items.Take(ItemsMax).Select(NamesIn)) + (items.Count > ItemsMax ? " ..." : "");

    private static string Join(IEnumerable<string> words) => string.Join(' ', words.Where(static word => word != ""));

    // A malformed argument must keep neither the call nor its other arguments out of the logs.
    private static string OrMalformed(Func<string> read)
    {
        try
        {
            return read();
        }
        catch (RefusedCallException)
        {
            return "[malformed]";
        }
    }
}
