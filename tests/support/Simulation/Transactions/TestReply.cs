using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>A reply of any type, as the tests' shell keeps it.</summary>
internal interface ITestReply
{
    /// <summary>The response was lost; the waiting client learns nothing else.</summary>
    bool IsLost { get; set; }

    /// <summary>The response has arrived or is lost.</summary>
    bool IsSettled { get; }
}

/// <summary>A reply that a test looks at.</summary>
internal sealed class TestReply<TResponse> : Reply<TResponse>, ITestReply
    where TResponse : class
{
    public bool IsLost { get; set; }

    public bool IsSettled => IsLost || Response is not null;
}
