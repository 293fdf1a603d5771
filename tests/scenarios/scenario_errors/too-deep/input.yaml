apiVersion: waggle/v1alpha1
name: x
exporters:
  - { id: e, type: recorder, args: { a: [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]] } }
