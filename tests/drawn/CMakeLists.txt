# Fixed draws of the generator of exporters. `script/search exporters` draws new ones.
wg_suite(drawn_exporters drawn_suite.py ${waggle} PART designs)
