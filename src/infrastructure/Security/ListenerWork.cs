using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security;

/// <summary>
/// Reports the background work of a <see cref="Reconfigurable{T}"/> value. One that has been replaced works on until it is collected, and
/// must cause no finding then.
/// </summary>
/// <param name="nameParts">Those of the value.</param>
internal sealed class ListenerWork(string work, ListenerProperties properties, string[] nameParts, Action<string> warn)
{
    private readonly string _builtFrom = properties.DynamicValues(nameParts);
    private readonly string _subject = $"listener {properties.Listener}";

    private bool IsInForce => properties.DynamicValues(nameParts) == _builtFrom;

    /// <param name="cause">For the doctor; see <see cref="FailingWork"/>.</param>
    /// <param name="warning">For the log.</param>
    public void Failed(string cause, string warning, FailureTraits traits = FailureTraits.None)
    {
        FailingWork failing = properties.Failing;
        if (IsInForce ? failing.Note(work, _subject, cause, traits | FailureTraits.Lapsing) : failing.ShouldLog($"former {work}", cause))
        {
            warn(warning);
        }
    }

    public void Succeeded()
    {
        if (IsInForce) properties.Failing.Forget(work, _subject);
    }
}
