apiVersion: waggle/v1alpha1
name: x
question: café au lait
