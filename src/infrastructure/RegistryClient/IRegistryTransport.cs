namespace KafkaCompatBroker.RegistryClient;

/// <summary>Carries requests of the registry's REST API, over HTTP or to a registry in this process.</summary>
public interface IRegistryTransport
{
    /// <param name="method">The HTTP method.</param>
    /// <param name="pathAndQuery">Escaped, and beginning with a slash.</param>
    /// <param name="body">JSON, or null.</param>
    /// <param name="cancellation">Ends the request.</param>
    /// <exception cref="IOException">The registry did not respond.</exception>
    Task<RegistryResponse> SendAsync(string method, string pathAndQuery, byte[]? body, CancellationToken cancellation);
}

public sealed record RegistryResponse(int Status, ReadOnlyMemory<byte> Body);

/// <summary>The registry responded with an error, or with something that is not its API.</summary>
public sealed class RegistryRequestException(int status, int errorCode, string message) : IOException(message)
{
    public int Status => status;

    /// <summary>The registry's <c>error_code</c>, or 0.</summary>
    public int ErrorCode => errorCode;
}
