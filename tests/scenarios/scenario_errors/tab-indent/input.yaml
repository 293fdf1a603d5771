apiVersion: waggle/v1alpha1
name: x
cluster:
	brokers: 3
