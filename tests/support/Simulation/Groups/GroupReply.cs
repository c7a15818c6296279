using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Simulation.Groups;

internal sealed class GroupReply<TResponse> : Reply<TResponse>, GroupRun.IFallible
    where TResponse : class
{
    /// <summary>The records of the step that responded could not be appended, so the client gets an error from the shell.</summary>
    public bool IsLost { get; set; }

    public bool HasResponse => Response is not null;

    public TResponse RequiredResponse => Response ?? throw new InvalidOperationException("no answer yet");
}
