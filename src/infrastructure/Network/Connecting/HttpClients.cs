namespace KafkaCompatBroker.Network.Connecting;

/// <summary>Names the product in HTTP requests, because common web firewalls refuse those without a User-Agent.</summary>
public static class HttpClients
{
    public static string UserAgent { get; } = $"KafkaCompatBroker/{typeof(HttpClients).Assembly.GetName().Version!.ToString(3)}";

    /// <summary>The client disposes of the handler.</summary>
    public static HttpClient Create(HttpMessageHandler handler, TimeSpan timeout, int responseBytesMax = int.MaxValue) => new(handler)
    {
        Timeout = timeout,
        MaxResponseContentBufferSize = responseBytesMax,
        DefaultRequestHeaders = { { "User-Agent", UserAgent } },
    };
}
