namespace KafkaCompatBroker.Suite.Checks;

/// <summary>A scenario that the suite plays with its own requests.</summary>
internal sealed record Check(string Feature, string Name, Action<Session> Run)
{
    /// <summary>The API version under test; null for a check of a behaviour. Other APIs are sent in their newest version.</summary>
    public ApiVersion? Subject { get; init; }

    /// <summary>Whether it adds nodes to the cluster, so that nothing else may run meanwhile.</summary>
    public bool RunsAlone { get; init; }

    /// <summary>The scenario once for every version of every API.</summary>
    public static IEnumerable<Check> Versions(string feature, Action<Session> run, params ApiKey[] apis) =>
        from api in apis
        from subject in ApiVersion.In(api, ApiVersionRange.Stable(api))
        select new Check(feature, subject.ToString(), run) { Subject = subject };
}

internal readonly record struct ApiVersion(ApiKey Api, short Version)
{
    public static IEnumerable<ApiVersion> In(ApiKey api, ApiVersionRange range) =>
        Enumerable.Range(range.Lowest, Math.Max(0, range.Highest - range.Lowest + 1))
            .Select(version => new ApiVersion(api, (short)version));

    public override string ToString() => $"{Api} v{Version}";
}

/// <summary>The broker did not do what Apache Kafka does.</summary>
internal class CheckFailedException(string message) : Exception(message);

/// <summary>A response has error codes.</summary>
internal sealed class ErrorResponseException(ApiVersion request, IReadOnlyCollection<ErrorCode> errors)
    : CheckFailedException($"{request} returned {string.Join(", ", errors)}")
{
    public IReadOnlyCollection<ErrorCode> Errors => errors;
}

/// <summary>The check cannot or must not run on this target; the message says why.</summary>
internal sealed class CheckSkippedException(string reason) : Exception(reason);
