namespace KafkaCompatBroker.Http;

/// <summary>The request line and headers of a request.</summary>
/// <param name="Method">A token.</param>
/// <param name="Target">Begins with a slash.</param>
/// <param name="Headers">By name, in any case.</param>
/// <param name="BodyBytes">How many bytes follow the head; 0 for a chunked body.</param>
/// <param name="KeepsAlive">Whether another request may follow on the connection.</param>
internal sealed record HttpRequestHead(
    string Method, string Target, Dictionary<string, string> Headers, int BodyBytes, bool KeepsAlive);
