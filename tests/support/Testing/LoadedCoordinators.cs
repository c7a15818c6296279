using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Makes a single node create a coordinator's topic, and waits until all its partitions are loaded. FindCoordinator itself waits only
/// briefly for the creation, and not at all for the loading.
/// </summary>
public static class LoadedCoordinators
{
    public static async Task LoadGroupsAsync(this TestClient client)
    {
        await FindAsync(client, keyType: 0);
        await UntilAsync(
            () => client.CallAsync(new ListGroupsRequest(), 5),
            static response => response.ErrorCode == ErrorCode.None);
    }

    public static async Task LoadTransactionsAsync(this TestClient client)
    {
        await FindAsync(client, keyType: 1);
        await UntilAsync(
            () => client.CallAsync(new ListTransactionsRequest(), 0),
            static response => response.ErrorCode == ErrorCode.None);
    }

    private static Task<FindCoordinatorResponse> FindAsync(TestClient client, sbyte keyType) => UntilAsync(
        () => client.CallAsync(new FindCoordinatorRequest { Key = "any", KeyType = keyType }, 3),
        static response => response.ErrorCode == ErrorCode.None);
}
