"""What is done to a cluster to get one sample."""
