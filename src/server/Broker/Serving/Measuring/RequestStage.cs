namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>The stages of a request's time. They are consecutive and add up to the total.</summary>
internal enum RequestStage
{
    /// <summary>From the arrival of its bytes until its handler starts.</summary>
    Queue,

    /// <summary>In the handler, until it first waits.</summary>
    Local,

    /// <summary>Waiting for replicas, records, another node.</summary>
    Remote,

    /// <summary>The response is ready and waits behind earlier responses of the connection.</summary>
    ResponseQueue,

    /// <summary>From the start of the send until the kernel has the last byte.</summary>
    ResponseSend,

    Total,

    /// <summary>How long the client is throttled afterwards; not part of the total.</summary>
    Throttle,
}
