namespace KafkaCompatBroker.Storage;

/// <summary>Runs what may block (flush, side files) off the threads that serve requests, in the order posted.</summary>
public interface IStorageLane
{
    void Post(Action work);
}
