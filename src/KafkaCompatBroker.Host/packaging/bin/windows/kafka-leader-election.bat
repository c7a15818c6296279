@"%~dp0..\..\kafka-broker.exe" leader-election %*
