namespace KafkaCompatBroker.Network;

/// <summary>What a listener's peers send, and what frames its handler gets.</summary>
public enum Framing
{
    /// <summary>Four bytes of length, then the frame.</summary>
    Sized,

    /// <summary>
    /// Requests of HTTP/1: a frame is everything up to the empty line, included, and the body of a POST, whose length the head announces.
    /// </summary>
    Http,

    /// <summary>Either, as the first four bytes of a connection say: read as a length, a method of HTTP is above a gigabyte.</summary>
    SizedOrHttp,
}
