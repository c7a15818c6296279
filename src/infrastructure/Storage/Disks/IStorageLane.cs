namespace KafkaCompatBroker.Storage.Disks;

/// <summary>Runs what may block (flush, side files) off the threads that serve requests.</summary>
public interface IStorageLane
{
    /// <summary>Runs background work, side by side on a few threads.</summary>
    void Post(Action work);

    /// <summary>Runs work that a request or a deletion waits for, beside all other work.</summary>
    void Start(Action work);
}
