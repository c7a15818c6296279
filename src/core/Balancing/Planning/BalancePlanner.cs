namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>Plans greedily, goal by goal. The same input always gives the same plan.</summary>
public static class BalancePlanner
{
    /// <param name="load">The cluster.</param>
    /// <param name="lastGoal">Goals after this one are left as they are.</param>
    /// <param name="isEveningOut">True once evening out has begun: it then goes on to 5 % from the mean. It begins only at 15 %.</param>
    public static BalancePlan Plan(ClusterLoad load, BalanceGoal lastGoal, bool isEveningOut)
    {
        Layout layout = new(load);
        RequiredMoves required = new(layout);
        required.LowerReplicationFactors();
        required.Evacuate();
        required.RaiseReplicationFactors();
        if (lastGoal >= BalanceGoal.Racks) required.SpreadOverRacks();
        if (lastGoal >= BalanceGoal.DiskLimit) required.RelieveDisks();
        if (lastGoal >= BalanceGoal.EvenReplicas) new EvenReplicas(layout).Plan(isEveningOut);
        if (lastGoal >= BalanceGoal.EvenLeaders) EvenLeaders.Plan(layout);
        if (lastGoal >= BalanceGoal.EvenLeaders) EvenSuccessors.Plan(layout);
        return new BalancePlan(layout.Moves, layout.Obstacles);
    }
}
