namespace KafkaCompatBroker.Registry.State;

/// <summary>Subjects and their contexts. A subject outside the default context is written <c>:.context:name</c>.</summary>
internal static class SubjectName
{
    public const string DefaultContext = ".";

    /// <summary>In a prefix, stands for all contexts.</summary>
    public const string AnyContext = ":*:";

    /// <summary>The name under which Confluent's newer releases keep the settings of all contexts.</summary>
    public const string Global = ":.__GLOBAL:";

    /// <summary>The spelling in the topic: the default context is omitted, and a context alone ends with a colon.</summary>
    public static string Normalize(string subject)
    {
        (string context, string name) = Split(subject);
        return Join(context, name);
    }

    public static string ContextOf(string subject) => Split(subject).Context;

    /// <summary>Puts a subject into a context, unless it names its own.</summary>
    public static string Qualify(string subject, string context) => IsQualified(subject) ? Normalize(subject) : Join(context, subject);

    /// <summary>How any context names a subject of the topic. A name in the default context may itself look like a context.</summary>
    public static string WithContext(string stored) => ContextOf(stored) == DefaultContext ? $":{DefaultContext}:{stored}" : stored;

    public static string Join(string context, string name) => context == DefaultContext ? name : $":{context}:{name}";

    public static (string Context, string Name) Split(string subject) => !IsQualified(subject) ? (DefaultContext, subject)
        : subject.IndexOf(':', 1) is >= 0 and var end ? (subject[1..end], subject[(end + 1)..])
        : (subject[1..], "");

    /// <summary>Whether a subject begins with a prefix. A prefix without a context matches only the default context.</summary>
    public static bool HasPrefix(string subject, string prefix)
    {
        (string context, string name) = Split(subject);
        (string wantedContext, string start) =
            prefix.StartsWith(AnyContext, StringComparison.Ordinal) ? (context, prefix[AnyContext.Length..]) : Split(prefix);
        return context == wantedContext && name.StartsWith(start, StringComparison.Ordinal);
    }

    private static bool IsQualified(string subject) => subject.StartsWith(":.", StringComparison.Ordinal);
}
