namespace KafkaCompatBroker.Http;

/// <summary>The pages that an endpoint serves to GET and HEAD requests which no site has taken.</summary>
public interface IHttpPages
{
    /// <summary>The response if it can be given at once, on the socket thread; null if <see cref="MakeAsync"/> has to make it.</summary>
    HttpAnswer? Find(HttpRequest request);

    /// <summary>Makes a page that takes time, on a thread of the pool.</summary>
    Task<HttpAnswer> MakeAsync(HttpRequest request);
}
